package dev.quorumgate.state.senders;

import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.proto.client.Metric;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * The exposed values of a counter that describes a host, so that every process on the host reports it anew. As long as
 * only one host sends the counter, it has that host's value. Further hosts add only their increases, because adding
 * their past would look like a burst to {@code rate()}, and removing it like a reset.
 *
 * <p>A host may have no name, and a container has a new one in every run. All values therefore also pass through shared
 * {@link Lanes}, in which such a host continues the machine that it resembles. Single-use, for one export of one
 * metric.
 */
public final class HostCounter {
    /** The key of the {@link LastHost} among the totals. Part of the log format. */
    private static final long LAST_HOST = 1;

    /** Distinguishes a series' shared lanes from its total. Part of the log format. */
    private static final long SHARED_LANES = 2;

    private final Row totals;
    private final Row hostValues;
    private final LongConsumer work;
    private final boolean isNamed;
    private final boolean isOnlyHost;
    private final boolean isSuccessor;
    private final Lanes.Fall sharedFall;

    /**
     * The host that sent the counter last.
     *
     * @param isOnly true if no other host has ever sent it
     * @param hasReturned true if the host has sent it in several runs
     */
    private record LastHost(long nameHash, long timeNanos, boolean isOnly, boolean hasReturned) {
        static LastHost decode(byte[] encoded) {
            ByteBuffer in = ByteBuffer.wrap(encoded);
            return new LastHost(in.getLong(), in.getLong(), in.get() != 0, in.get() != 0);
        }

        byte[] encode() {
            return ByteBuffer.allocate(2 * Long.BYTES + 2)
                    .putLong(nameHash)
                    .putLong(timeNanos)
                    .put((byte) (isOnly ? 1 : 0))
                    .put((byte) (hasReturned ? 1 : 0))
                    .array();
        }
    }

    /**
     * Records that a process has exported the counter.
     *
     * @param totals the counter's exposed values
     * @param hostValues the {@link Lanes} of all counters of the process's host
     * @param work receives the size of each stored value that is decoded
     */
    public HostCounter(
            String name, Row totals, Row hostValues, ExportingProcess exporter, boolean startsRun, LongConsumer work) {
        this.totals = totals;
        this.hostValues = hostValues;
        this.work = work;
        this.isNamed = !exporter.host().isEmpty();
        long nameHash = Hash64.of(exporter.host());
        LastHost last = Optional.ofNullable(totals.get(LAST_HOST))
                .map(LastHost::decode)
                .orElse(new LastHost(nameHash, 0, true, false));
        boolean isSameHost = last.nameHash == nameHash;
        boolean isKnownHost = hostValues.get(Hash64.of(name)) != null;
        this.isOnlyHost = isSameHost && last.isOnly;
        boolean followsLast = exporter.startNanos() > last.timeNanos;
        this.isSuccessor = !isKnownHost && !last.hasReturned && followsLast;
        // Without a name, the next run is probably on the same machine, whatever it has counted since.
        this.sharedFall = !isNamed && (followsLast || !startsRun) ? Lanes.Fall.OTHER_WRITER : Lanes.Fall.NEW_WRITER;
        boolean hasReturned = isKnownHost && (startsRun || !isSameHost || last.hasReturned);
        totals.put(LAST_HOST, new LastHost(nameHash, exporter.timeNanos(), isOnlyHost, hasReturned).encode());
        hostValues.put(Hash64.of(name), new byte[0]);
    }

    /** Records the host's value of a series, and returns the value to expose. */
    public double advance(long seriesId, Metric value, long timeNanos) {
        double count = value.getCounter().getValue();
        Metric resembled = new Lanes(totals, Hash64.mix(seriesId, SHARED_LANES), 0, work)
                .advance(value, timeNanos, sharedFall)
                .base();
        double counted = resembled != null && (isSuccessor || !isNamed)
                ? resembled.getCounter().getValue()
                : count;
        boolean isRestart = false;
        if (isNamed) {
            Lanes lanes = new Lanes(hostValues, seriesId, 0, work);
            boolean isFirst = lanes.isEmpty();
            Metric base =
                    lanes.advance(value, timeNanos, Lanes.Fall.RESET_OR_FORK).base();
            counted = base != null ? base.getCounter().getValue() : isFirst ? counted : 0;
            isRestart = base == null && isOnlyHost;
        }
        byte[] stored = totals.get(seriesId);
        double before =
                stored == null || isRestart ? counted : ByteBuffer.wrap(stored).getDouble();
        // The first case avoids rounding errors, so that a single host has exactly its own value.
        double total = before == counted ? Math.max(before, count) : before + Math.max(0, count - counted);
        totals.put(seriesId, ByteBuffer.allocate(Double.BYTES).putDouble(total).array());
        return total;
    }
}
