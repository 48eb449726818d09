package dev.quorumgate.state.rules;

import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.select.GroupSelector;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Settings for the groups that a selector matches. An empty setting falls through to later rules.
 *
 * @param expireAfter the time without a push after which the metrics are removed, or zero for never
 * @param keepPushTime how much longer {@code push_time_seconds} is kept
 * @param seriesExpiry the time without a push after which an individual series is removed, or zero for never
 * @param schedule the schedule, which overrides the job's learned interval
 * @param grace how late a run may be, and how long it may take if {@code maxDuration} is not set
 * @param eachGroup true for empty {@code runLabels}; only stored rules have false
 * @param limits the combined limits for all matching groups, excluding expired groups and each group's two timestamp
 *     series
 * @param resourceLabels the sorted names of the grouping labels that OTLP exports take from their resource
 * @param levels the names and patterns of the cumulative OTLP counters that are not aggregated
 * @param failAfter the number of consecutive failures after which a group is failing
 * @param lastSuccess the name of a gauge that holds the time of the last success
 * @param labels the labels to add to alerts about the groups
 * @param runLabels the sorted names of the grouping labels that change from run to run
 */
public record Rule(
        GroupSelector selector,
        Optional<Duration> expireAfter,
        Optional<Duration> keepPushTime,
        Optional<Duration> seriesExpiry,
        Optional<ScheduleSpec> schedule,
        Optional<Duration> grace,
        Optional<Boolean> eachGroup,
        Optional<List<FailureCondition>> failedWhen,
        StoreLimits limits,
        Optional<Aggregation> aggregation,
        Optional<List<String>> resourceLabels,
        Optional<List<String>> levels,
        Optional<Duration> maxDuration,
        Optional<Integer> failAfter,
        Optional<String> lastSuccess,
        Optional<List<Label>> labels,
        Optional<List<String>> runLabels) {
    /**
     * The expiry settings of a group.
     *
     * @param ttl the time without a push after which the metrics are removed, or zero for never
     * @param keepPushTime how much longer {@code push_time_seconds} is kept
     */
    public record Expiry(Duration ttl, Duration keepPushTime) {
        /** Alerts on stale pushes need time to fire and to be noticed. Part of the log format. */
        private static final Duration KEEP_PUSH_TIME_DEFAULT_MIN = Duration.ofDays(1);

        public static Duration defaultKeepPushTime(Duration ttl) {
            return Collections.max(List.of(ttl, KEEP_PUSH_TIME_DEFAULT_MIN));
        }
    }

    /** Returns the jobs that this rule names and schedules. They are expected to run even if they have no groups. */
    public List<String> expectedJobs() {
        return schedule.filter(spec -> !spec.isNever()).isPresent() ? selector.namedJobs() : List.of();
    }

    public boolean hasLimits() {
        return !limits.equals(StoreLimits.UNLIMITED);
    }

    public Rule withSelector(GroupSelector other) {
        return new Rule(
                other,
                expireAfter,
                keepPushTime,
                seriesExpiry,
                schedule,
                grace,
                eachGroup,
                failedWhen,
                limits,
                aggregation,
                resourceLabels,
                levels,
                maxDuration,
                failAfter,
                lastSuccess,
                labels,
                runLabels);
    }
}
