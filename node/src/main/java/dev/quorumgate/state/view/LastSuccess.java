package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.state.runs.Run;
import java.util.Optional;

/**
 * Reads the gauge that a rule names as {@code last_success}. An expired group keeps the gauge's value in its run
 * history.
 */
public final class LastSuccess {
    /** The largest timestamp read as Unix seconds. Larger values are read as milliseconds. */
    private static final double SECONDS_MAX = 1e11;

    private LastSuccess() {}

    /**
     * Returns the earliest timestamp among the gauge's series in Unix seconds, 0 if there is no valid timestamp, or
     * empty if the group was not pushed.
     */
    public static Optional<Long> readSeconds(Group group, String gaugeName) {
        GroupFamily gauge = group.families().get(gaugeName);
        Optional<Long> saved = group.runs().pushes().stream()
                .filter(run -> run.detail().equals(gaugeName))
                .findAny()
                .map(run -> (long) run.value());
        if (gauge == null && (saved.isPresent() || group.families().size() == 0 || group.pushTimeNanos() == 0)) {
            return saved;
        }
        double earliest = gauge == null ? 0 : Double.MAX_VALUE;
        for (MetricCursor series =
                        gauge == null ? new MetricCursor() : gauge.family().cursor();
                series.nextMetric(); ) {
            var value = CumulativeToDelta.decodeValue(series.value());
            earliest = Math.min(
                    earliest, value.getGauge().getValue() + value.getUntyped().getValue());
        }
        double seconds = earliest > SECONDS_MAX ? earliest / 1000 : earliest;
        return Optional.of(seconds > 0 && seconds <= SECONDS_MAX ? (long) seconds : 0);
    }

    /**
     * Returns a copy of an expiring group with the gauge's value saved in its run history, unless the last push failed.
     */
    public static Group saveInRunHistory(Group group, String gaugeName) {
        return readSeconds(group, gaugeName)
                .filter(unused ->
                        !group.isExpired() && group.runs().lastPushFailure().isEmpty())
                .map(seconds -> group.toBuilder()
                        .runs(group.runs()
                                .with(Run.ofPush(
                                        Run.Kind.RECOVERED, group.pushTimeNanos(), (double) seconds, gaugeName, "")))
                        .build())
                .orElse(group);
    }
}
