package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * The run to which an OTLP resource's gauges belong. A {@link ProcessMatch} is not enough: it identifies a process by
 * the start times of its sum metrics, and each chunk of a split export may have different sums, or none. Times are Unix
 * nanoseconds on the sender's clock. The constants are part of the log format.
 *
 * @param previousNanos the timestamp of the export that arrived last, which need not be the newest
 * @param owner the process to which the last export's gauges were attributed
 * @param isCumulative true if the run has sent a cumulative point
 * @param hasTimes true if the owner was identified by its timestamps
 */
record GaugeRun(
        long startNanos, long lastNanos, long previousNanos, Owner owner, boolean isCumulative, boolean hasTimes) {
    private static final long SILENCE_NANOS = Duration.ofSeconds(150).toNanos();

    /**
     * The inactivity that ends a run with a process ID. The same host and process ID rarely recur, except in
     * containers.
     */
    private static final long SILENCE_NANOS_WITH_PID = Duration.ofMinutes(30).toNanos();

    private static final long MILLISECOND = 1_000_000;

    /** The process and run to which gauge values are attributed. See {@link KnownProcess} for the two IDs. */
    record Owner(long id, long run) {
        static Owner of(ProcessMatch match) {
            return new Owner(match.process().id(), match.process().run());
        }
    }

    static GaugeRun begunBy(ProcessMatch match) {
        ExportingProcess sent = match.sent();
        boolean hasAge = sent.timeNanos() - sent.startNanos() <= ProcessSearch.FIRST_EXPORT_NANOS_MAX;
        return new GaugeRun(
                hasAge ? sent.startNanos() : sent.timeNanos(),
                sent.timeNanos(),
                sent.timeNanos(),
                Owner.of(match),
                sent.has(Trait.CUMULATIVE),
                sent.keys().byTime() != 0);
    }

    /** Returns this run updated with another export from its resource, or a new run if the export starts one. */
    GaugeRun after(ProcessMatch match, boolean hasLevels) {
        ExportingProcess sent = match.sent();
        if (match.beginsRun() && endsBefore(sent)) {
            return begunBy(match);
        }
        if (sent.keys().byTime() == 0 && !match.isLatest()) {
            return this; // a retry must not separate another export's chunks
        }
        // The start times of other metrics must not make a named sender contribute twice to its gauge sums.
        boolean keepsOwner = hasSameOwner(match) || (sent.name() != 0 && !hasLevels);
        return new GaugeRun(
                startNanos,
                Math.max(lastNanos, sent.timeNanos()),
                sent.timeNanos(),
                keepsOwner ? owner : Owner.of(match),
                isCumulative || sent.has(Trait.CUMULATIVE),
                keepsOwner ? hasTimes : sent.keys().byTime() != 0);
    }

    private boolean endsBefore(ExportingProcess sent) {
        long pause = sent.startNanos() - lastNanos;
        if (isCumulative && sent.has(Trait.CUMULATIVE)) {
            // A process resends its cumulative points, so within a run, only a chunk that overtook the rest of its
            // export can have a new start time.
            return pause > (sent.has(Trait.UNIQUE) && sent.has(Trait.CERTAIN) ? SILENCE_NANOS : 0);
        }
        return sent.has(Trait.UNIQUE)
                ? pause > SILENCE_NANOS_WITH_PID && !sent.has(Trait.CERTAIN)
                : pause > SILENCE_NANOS;
    }

    /**
     * Returns whether the export is from the process that owns this run. Concurrent processes can share a resource, and
     * each needs its own contribution to a gauge sum.
     */
    private boolean hasSameOwner(ProcessMatch match) {
        ExportingProcess sent = match.sent();
        boolean lacksTimes = sent.keys().byTime() == 0;
        boolean isSameExport = sent.timeNanos() == previousNanos && (lacksTimes || previousNanos % MILLISECOND != 0);
        return sent.has(Trait.UNIQUE) || (sent.name() != 0 && (lacksTimes || !hasTimes)) || (hasTimes && isSameExport);
    }

    static GaugeRun decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        return new GaugeRun(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                new Owner(in.getLong(), in.getLong()),
                in.get() != 0,
                in.get() != 0);
    }

    byte[] encode() {
        return ByteBuffer.allocate(5 * Long.BYTES + 2)
                .putLong(startNanos)
                .putLong(lastNanos)
                .putLong(previousNanos)
                .putLong(owner.id)
                .putLong(owner.run)
                .put((byte) (isCumulative ? 1 : 0))
                .put((byte) (hasTimes ? 1 : 0))
                .array();
    }
}
