package dev.quorumgate.state.command;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.state.rules.JobSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The state that a backup stores for a group in addition to its pushed metrics. Times are Unix nanoseconds.
 *
 * @param savedAtNanos the latest log entry time when the backup was taken
 * @param familyTimes the push time of each family, by name
 * @param familyOrigins the origin of each family, by name; empty if the group has no exports, or they have no origins
 * @param runGauges the values of the gauges that pings set, by name
 * @param runs the runs reported by pings and the runs reported by pushes, each oldest first
 * @param output the log output of the last failed run
 * @param failures the failure history, oldest first. It has no effect before log format 14
 * @param replacedBy the host that sent the last PUT, or empty if there was none
 * @param oldestPushNanos the push time of the oldest family in the whole group
 * @param isTombstone true if only the group's runs remained, because it had expired or its job had deleted it
 * @param pingSettings the group's ping settings
 * @param jobSettings the job-wide ping settings that log format 8 stored
 * @param totals what the group's totals need to stay right after the import
 */
public record GroupBackupState(
        long savedAtNanos,
        Map<String, Long> familyTimes,
        Map<String, FamilyOrigin> familyOrigins,
        Map<String, Double> runGauges,
        List<SavedRun> runs,
        String output,
        List<SavedFailure> failures,
        Reason failureReason,
        String failureSource,
        String replacedBy,
        long oldestPushNanos,
        boolean isExpired,
        boolean hasExports,
        boolean isRenamed,
        boolean isTombstone,
        DeletionKind deletion,
        Optional<SavedSettings> pingSettings,
        Optional<SavedSettings> jobSettings,
        Optional<SavedRunIntervals> runIntervals,
        TotalsContext totals) {
    /**
     * What a backup knows about totals besides their values. It has no effect before log format 14.
     *
     * @param needsRule true if a rule of the backup aggregated the group's pushes
     * @param overlaps true if this cluster has counted a process of the job in full, which the backup includes too
     * @param senders the last values of some of the job's OTLP processes. A request with senders imports nothing else
     */
    public record TotalsContext(boolean needsRule, boolean overlaps, List<SavedSender> senders) {
        public static final TotalsContext NONE = new TotalsContext(false, false, List.of());
    }

    /** The backup form of a {@code Sender}. The importing cluster determines its job and its interval. */
    public record SavedSender(
            long id, long startNanos, long seenNanos, boolean mayHaveBeenEvicted, SortedMap<Long, byte[]> values) {}

    /** The backup form of a {@code Run}, with its kind as a numeric code. */
    public record SavedRun(
            int kind,
            long timeNanos,
            long startNanos,
            long id,
            double value,
            String detail,
            String source,
            String host) {}

    /** The backup form of a {@code FailedRun}. */
    public record SavedFailure(SavedRun run, String output) {}

    /** The backup form of {@code PingSettings}. */
    public record SavedSettings(JobSettings settings, String source, long sinceNanos, long latestNanos) {}

    /** The backup form of {@code RunIntervals}. */
    public record SavedRunIntervals(long firstNanos, long lastNanos, int gapSeconds, int earlierGapSeconds) {}
}
