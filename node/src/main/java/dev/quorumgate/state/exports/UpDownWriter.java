package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.senders.Contribution;
import dev.quorumgate.state.senders.SendTime;
import dev.quorumgate.state.senders.WriterSum;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The process, or host, that contributes to the {@link WriterSum} of an up-down counter. A process does not announce
 * its end, so one that exports periodically counts as running until it misses an export. Any other counts until the
 * next process starts. The constants are part of the log format.
 *
 * <p>A stable instance ID, or a host name with a process ID, is an identity that other processes can have too. One
 * contribution belongs to that identity, and a process takes it over if it has started after the last export of its
 * holder. Processes whose exports overlap with the holder's get contributions of their own.
 */
record UpDownWriter(ProcessExport.Context context, boolean isHostMetric) {
    /** The shortest gap between periodic exports. A flush and the shutdown after it are closer together. */
    private static final long PERIOD_NANOS_MIN = Duration.ofSeconds(1).toNanos();

    private static final long PERIOD_NANOS_MAX = Duration.ofMinutes(30).toNanos();

    /**
     * The SDKs' default period. A process that is about this old at its first export probably keeps running. One
     * that has ended is still replaced at once by a next run of the same length.
     */
    private static final long DEFAULT_PERIOD_NANOS = Duration.ofMinutes(1).toNanos();

    private static final long FIRST_PERIOD_NANOS_MIN = Duration.ofSeconds(50).toNanos();
    private static final long JITTER_NANOS = Duration.ofSeconds(2).toNanos();

    /**
     * Returns the points to contribute. Concurrent processes with one identity share their record of the latest points,
     * so it must not filter the newest export of any of them.
     */
    KeyedPoints selectPoints(KeyedPoints sent, KeyedPoints latest) {
        return hasSharedIdentity() && context.match().isLatestExport() ? sent : latest;
    }

    void contribute(WriterSum sum, DataPointKey pointKey, double value) {
        ExportingProcess exporter = context.match().exporter();
        long nowNanos = context.entry().timeNanos();
        SendTime time = context.tables().sendTimeOf(pointKey.timeNanos());
        // A clock that is ahead must not make all other writers look like earlier runs.
        long skew = time.isFast() || pointKey.timeNanos() - nowNanos > ProcessPoints.CLOCK_SKEW_NANOS_MAX
                ? pointKey.timeNanos() - nowNanos
                : 0;
        long sentNanos = pointKey.timeNanos() - skew;
        OptionalLong id = hasSharedIdentity()
                ? claimContribution(sum, pointKey, pointKey.startNanos() - skew, sentNanos)
                : OptionalLong.of(Hash64.mix(identify(pointKey), pointKey.seriesHash()));
        if (id.isEmpty()) {
            return;
        }
        Optional<Contribution> previous = sum.find(id.getAsLong());
        if (!time.isFast()
                && previous.filter(last -> last.sentNanos() > sentNanos).isPresent()) {
            return;
        }
        long patience = computePatience(previous, sentNanos);
        sum.putRun(
                new Contribution(
                        id.getAsLong(),
                        value,
                        nowNanos + Math.max(CurrentPoints.RECENT_NANOS, patience),
                        sentNanos,
                        sentNanos + patience,
                        hasSharedIdentity() ? identifyProcess(pointKey.startNanos()) : 0),
                exporter.startNanos() - skew);
    }

    private boolean hasSharedIdentity() {
        ExportingProcess exporter = context.match().exporter();
        return context.entry().format().tracksWriterRestarts()
                && !isHostMetric
                && exporter.has(Trait.NAMED)
                && !exporter.hasRandomId();
    }

    private long identify(DataPointKey pointKey) {
        ExportingProcess exporter = context.match().exporter();
        return isHostMetric
                ? Hash64.of(exporter.host())
                : identifyProcess(exporter.has(Trait.UNIQUE) ? 0 : pointKey.startNanos());
    }

    private long identifyProcess(long startNanos) {
        return Hash64.mix(context.match().process().resource(), startNanos);
    }

    /** Returns the ID of the process's contribution, or empty if the point is from before its successor started. */
    private OptionalLong claimContribution(WriterSum sum, DataPointKey pointKey, long startNanos, long sentNanos) {
        long stableId = context.match().exporter().stableId();
        long process = identifyProcess(pointKey.startNanos());
        long ownId = Hash64.mix(process, pointKey.seriesHash());
        long sharedId = Hash64.mix(stableId != 0 ? stableId : identifyProcess(0), pointKey.seriesHash());
        // Log format 13 does not record the process.
        Optional<Contribution> holder = sum.find(sharedId).filter(each -> each.run() != 0);
        if (holder.isEmpty()) {
            sum.remove(ownId);
            sum.remove(Hash64.mix(identify(pointKey), pointKey.seriesHash()));
            return OptionalLong.of(sharedId);
        }
        if (holder.get().run() == process) {
            return OptionalLong.of(sharedId);
        }
        if (sum.find(ownId).isPresent()) {
            return OptionalLong.of(ownId);
        }
        if (holder.get().sentNanos() <= startNanos) {
            return OptionalLong.of(sharedId);
        }
        return sum.precedesLatestStart(sentNanos) ? OptionalLong.empty() : OptionalLong.of(ownId);
    }

    /** Returns how long the writer counts as running without another export. */
    private long computePatience(Optional<Contribution> previous, long sentNanos) {
        ProcessMatch match = context.match();
        ExportingProcess exporter = match.exporter();
        long gap = match.startsRun()
                ? 0
                : exporter.timeNanos() - match.previousState().orElseThrow().timeNanos();
        long patience = previous.map(last -> last.dueNanos() - last.sentNanos()).orElse(0L);
        if (gap < PERIOD_NANOS_MIN && patience == 0 && !match.startsRun()) {
            // A later part of a split export has the process's last timestamp.
            gap = previous.map(last -> sentNanos - last.sentNanos())
                    .filter(series -> series <= CurrentPoints.RECENT_NANOS)
                    .orElse(0L);
        }
        if (gap >= PERIOD_NANOS_MIN) {
            patience = Math.min(gap, PERIOD_NANOS_MAX) / 4 * 5 + JITTER_NANOS;
        } else if (match.startsRun() && exporter.timeNanos() - exporter.startNanos() >= FIRST_PERIOD_NANOS_MIN) {
            patience = Math.min(exporter.timeNanos() - exporter.startNanos(), DEFAULT_PERIOD_NANOS);
        }
        return patience;
    }
}
