package dev.quorumgate.state.rules;

import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.select.GroupSelector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Settings for the groups that a selector matches. An empty setting is left to later rules.
 *
 * @param seriesExpiry time without a push until a single series is removed; zero for never
 * @param timing replaces the learned interval of their jobs
 * @param grace by how much a run may be late, and how long it may take without {@code maxDuration}
 * @param eachGroup whether each group must run, instead of any group of its job
 * @param limits for all matching groups together; expired groups and the two times of a group do not count
 * @param resourceLabels the sorted names of the grouping labels that OTLP exports get from their resource
 * @param levels names and patterns of the cumulative OTLP counters that are not added up
 * @param failAfter the number of failures in a row from which a group is failing
 * @param lastSuccess the name of a gauge with the time of the last success
 * @param labels for the alerts about the groups
 * @param runLabels the sorted names of the grouping labels that change from run to run
 */
public record Rule(
        GroupSelector selector,
        Optional<Expiry> expiry,
        Optional<Duration> seriesExpiry,
        Optional<ScheduleSpec> timing,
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
     * When a group expires.
     *
     * @param after time without a push until the metrics are removed; zero for never
     * @param keepPushTime further time until {@code push_time_seconds} is removed
     */
    public record Expiry(Duration after, Duration keepPushTime) {}

    /** Returns the job that has to run even if it has no group. */
    public Optional<String> expectedJob() {
        return timing.filter(known -> !known.isNever()).flatMap(any -> selector.onlyJob());
    }

    /** The same in format 7, which needs a cron expression for that. */
    public Optional<String> scheduledJob() {
        return timing.filter(ScheduleSpec::hasCron).flatMap(any -> selector.onlyJob());
    }

    public boolean hasLimits() {
        return !limits.equals(StoreLimits.UNLIMITED);
    }
}
