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
 * @param isIdentifiedByTime true if the owner was identified by its timestamps
 */
record GaugeRun(
        long startNanos,
        long lastNanos,
        long previousNanos,
        Owner owner,
        boolean isCumulative,
        boolean isIdentifiedByTime) {
    private static final long INACTIVITY_NANOS = Duration.ofSeconds(150).toNanos();

    /**
     * The inactivity that ends a run with a process ID. The same host and process ID rarely recur, except in
     * containers.
     */
    private static final long INACTIVITY_NANOS_WITH_PID = Duration.ofMinutes(30).toNanos();

    private static final long MILLISECOND = 1_000_000;

    /** The process and run to which gauge values are attributed. See {@link KnownProcess} for the two IDs. */
    record Owner(long id, long run) {
        static Owner of(ProcessMatch match) {
            return new Owner(match.process().id(), match.process().runSequence());
        }
    }

    static GaugeRun fromFirstExport(ProcessMatch match) {
        ExportingProcess exporter = match.exporter();
        boolean isStartPlausible = exporter.timeNanos() - exporter.startNanos() <= ProcessSearch.FIRST_EXPORT_NANOS_MAX;
        return new GaugeRun(
                isStartPlausible ? exporter.startNanos() : exporter.timeNanos(),
                exporter.timeNanos(),
                exporter.timeNanos(),
                Owner.of(match),
                exporter.has(Trait.CUMULATIVE),
                exporter.keys().byTime() != 0);
    }

    GaugeRun earlierBy(long nanos) {
        return new GaugeRun(
                startNanos - nanos, lastNanos - nanos, previousNanos - nanos, owner, isCumulative, isIdentifiedByTime);
    }

    /** Returns this run updated with another export from its resource, or a new run if the export starts one. */
    GaugeRun withExport(ProcessMatch match, boolean hasGauges) {
        ExportingProcess exporter = match.exporter();
        if (match.startsRun() && endsBefore(exporter)) {
            return fromFirstExport(match);
        }
        if (exporter.keys().byTime() == 0 && !match.isLatestExport()) {
            return this; // a retry must not separate another export's chunks
        }
        // The start times of other metrics must not make a named sender contribute twice to its gauge sums.
        boolean keepsOwner = hasSameOwner(match) || (exporter.nameHash() != 0 && !hasGauges);
        return new GaugeRun(
                startNanos,
                Math.max(lastNanos, exporter.timeNanos()),
                exporter.timeNanos(),
                keepsOwner ? owner : Owner.of(match),
                isCumulative || exporter.has(Trait.CUMULATIVE),
                keepsOwner ? isIdentifiedByTime : exporter.keys().byTime() != 0);
    }

    private boolean endsBefore(ExportingProcess exporter) {
        long gapNanos = exporter.startNanos() - lastNanos;
        if (isCumulative && exporter.has(Trait.CUMULATIVE)) {
            // A process resends its cumulative points, so within a run, only a chunk that overtook the rest of its
            // export can have a new start time.
            return gapNanos > (exporter.has(Trait.UNIQUE) && exporter.has(Trait.CERTAIN) ? INACTIVITY_NANOS : 0);
        }
        return exporter.has(Trait.UNIQUE)
                ? gapNanos > INACTIVITY_NANOS_WITH_PID && !exporter.has(Trait.CERTAIN)
                : gapNanos > INACTIVITY_NANOS;
    }

    /**
     * Returns whether the export is from the process that owns this run. Concurrent processes can share a resource, and
     * each needs its own contribution to a gauge sum.
     */
    private boolean hasSameOwner(ProcessMatch match) {
        ExportingProcess exporter = match.exporter();
        boolean lacksTimeKey = exporter.keys().byTime() == 0;
        boolean isSameExport =
                exporter.timeNanos() == previousNanos && (lacksTimeKey || previousNanos % MILLISECOND != 0);
        return exporter.has(Trait.UNIQUE)
                || (exporter.nameHash() != 0 && (lacksTimeKey || !isIdentifiedByTime))
                || (isIdentifiedByTime && isSameExport);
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
                .put((byte) (isIdentifiedByTime ? 1 : 0))
                .array();
    }
}
