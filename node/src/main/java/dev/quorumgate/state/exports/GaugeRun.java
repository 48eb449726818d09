package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * The run to which the gauges of a resource belong. A {@link ProcessMatch} is not enough: it finds a process by the starts of its sums, and a part
 * of an export may have other sums, or none. Times are Unix nanoseconds by the clock of the sender. The constants belong to the format of the log.
 *
 * @param previousNanos the time of the export that arrived last, which need not be the latest
 * @param owner the process of that export
 * @param isCumulative whether the run has sent a cumulative point
 * @param hasTimes whether the owner was identified by its times
 */
record GaugeRun(
        long startNanos, long lastNanos, long previousNanos, Owner owner, boolean isCumulative, boolean hasTimes) {
    private static final long SILENCE_NANOS = Duration.ofSeconds(150).toNanos();

    /** The same host and process id rarely come back, except in containers. */
    private static final long SILENCE_NANOS_WITH_PID = Duration.ofMinutes(30).toNanos();

    private static final long MILLISECOND = 1_000_000;

    /** See {@link KnownProcess} for the fields. */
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

    /** Returns this run with a further export of its resource, or the next run. */
    GaugeRun after(ProcessMatch match, boolean hasLevels) {
        ExportingProcess sent = match.sent();
        if (match.beginsRun() && endsBefore(sent)) {
            return begunBy(match);
        }
        if (sent.keys().byTime() == 0 && !match.isLatest()) {
            return this; // a retry must not separate the parts of another export
        }
        // The starts of other metrics must not give the gauges of a named sender a second part in their sums.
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
            // A process repeats its cumulative points, so only a part of an export that has overtaken the others can
            // start anew.
            return pause > (sent.has(Trait.UNIQUE) && sent.has(Trait.CERTAIN) ? SILENCE_NANOS : 0);
        }
        return sent.has(Trait.UNIQUE)
                ? pause > SILENCE_NANOS_WITH_PID && !sent.has(Trait.CERTAIN)
                : pause > SILENCE_NANOS;
    }

    /** Concurrent processes can share a resource, and each needs its own part in a sum. */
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
