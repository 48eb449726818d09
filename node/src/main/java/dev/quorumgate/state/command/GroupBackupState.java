package dev.quorumgate.state.command;

import dev.quorumgate.state.rules.JobSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a backup has of a group besides its pushed metrics. Times are Unix nanoseconds.
 *
 * @param savedAtNanos the latest time in the log when the backup was taken
 * @param familyTimes when each family was pushed, by name
 * @param runGauges the values of the gauges that pings set, by name
 * @param runs those of pings and those of pushes, each with the oldest one first
 * @param output of the last failed run
 * @param replacedBy the host of the last PUT; empty if there was none
 * @param oldestPushNanos the time of the oldest pushed family of the whole group
 * @param isGone whether the group had expired or deleted itself, and only its runs were left
 * @param stated the settings of its pings
 * @param settingsOfJob those that format 8 has stored for the whole job
 */
public record GroupBackupState(
        long savedAtNanos,
        Map<String, Long> familyTimes,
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
        boolean isGone,
        Optional<SavedSettings> stated,
        Optional<SavedSettings> settingsOfJob,
        Optional<SavedPace> pace) {
    /** The fields of a {@code Run}, with the code of its kind. */
    public record SavedRun(
            int kind,
            long timeNanos,
            long startNanos,
            long id,
            double value,
            String detail,
            String source,
            String host) {}

    /** The fields of {@code PingSettings}. */
    public record SavedSettings(JobSettings settings, String source, long sinceNanos, long latestNanos) {}

    /** The fields of a {@code RunIntervals}. */
    public record SavedPace(long firstNanos, long lastNanos, int pauseSeconds, int earlierPauseSeconds) {}
}
