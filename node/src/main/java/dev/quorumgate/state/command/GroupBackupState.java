package dev.quorumgate.state.command;

import dev.quorumgate.state.rules.JobSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state that a backup stores for a group in addition to its pushed metrics. Times are Unix nanoseconds.
 *
 * @param savedAtNanos the latest log entry time when the backup was taken
 * @param familyTimes the push time of each family, by name
 * @param familyOrigins the origin of each family, by name; empty if the group has no exports, or they have no origins
 * @param runGauges the values of the gauges that pings set, by name
 * @param runs the runs reported by pings and the runs reported by pushes, each oldest first
 * @param output the log output of the last failed run
 * @param replacedBy the host that sent the last PUT, or empty if there was none
 * @param oldestPushNanos the push time of the oldest family in the whole group
 * @param isTombstone true if only the group's runs remained, because it had expired or its job had deleted it
 * @param pingSettings the group's ping settings
 * @param jobSettings the job-wide ping settings that log format 8 stored
 */
public record GroupBackupState(
        long savedAtNanos,
        Map<String, Long> familyTimes,
        Map<String, FamilyOrigin> familyOrigins,
        Map<String, Double> runGauges,
        List<SavedRun> runs,
        String output,
        String failureReason,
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
        Optional<SavedRunIntervals> runIntervals) {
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

    /** The backup form of {@code PingSettings}. */
    public record SavedSettings(JobSettings settings, String source, long sinceNanos, long latestNanos) {}

    /** The backup form of {@code RunIntervals}. */
    public record SavedRunIntervals(long firstNanos, long lastNanos, int gapSeconds, int earlierGapSeconds) {}
}
