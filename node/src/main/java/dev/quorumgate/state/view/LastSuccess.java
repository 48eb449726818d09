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
    public static Optional<Long> of(Group group, String name) {
        GroupFamily held = group.families().get(name);
        Optional<Long> kept = group.runs().pushes().stream()
                .filter(run -> run.detail().equals(name))
                .findAny()
                .map(run -> (long) run.value());
        if (held == null && (kept.isPresent() || group.families().size() == 0 || group.pushTimeNanos() == 0)) {
            return kept;
        }
        double earliest = held == null ? 0 : Double.MAX_VALUE;
        for (MetricCursor series =
                        held == null ? new MetricCursor() : held.family().cursor();
                series.nextMetric(); ) {
            var value = CumulativeToDelta.decode(series.value());
            earliest = Math.min(
                    earliest, value.getGauge().getValue() + value.getUntyped().getValue());
        }
        double seconds = earliest > SECONDS_MAX ? earliest / 1000 : earliest;
        return Optional.of(seconds > 0 && seconds <= SECONDS_MAX ? (long) seconds : 0);
    }

    /**
     * Returns a copy of an expiring group with the gauge's value saved in its run history, unless the last push failed.
     */
    public static Group kept(Group group, String name) {
        return of(group, name)
                .filter(any -> !group.isExpired() && group.runs().problem().isEmpty())
                .map(seconds -> group.toBuilder()
                        .runs(group.runs()
                                .with(Run.ofPush(
                                        Run.Kind.RECOVERED, group.pushTimeNanos(), (double) seconds, name, "")))
                        .build())
                .orElse(group);
    }
}
