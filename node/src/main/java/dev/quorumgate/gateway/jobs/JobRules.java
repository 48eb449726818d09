package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.schedule.Due;
import dev.quorumgate.gateway.schedule.LearnedSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.Timing;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.Group;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The rules of a view that say when jobs run, with their schedules. For one thread. */
final class JobRules {
    private final ActiveRules active;
    private final boolean judgesAny;
    private final Map<Integer, Optional<Schedule>> schedules = new HashMap<>();

    JobRules(ActiveRules active) {
        this.active = active;
        this.judgesAny = document().recordsRuns()
                || document().list().stream()
                        .anyMatch(rule -> rule.timing().isPresent()
                                || rule.grace().isPresent()
                                || rule.lastSuccess().isPresent());
    }

    Rules document() {
        return active.document();
    }

    long version() {
        return active.version();
    }

    /** Returns whether any rule has a key for jobs. */
    boolean judgesAny() {
        return judgesAny;
    }

    /** Returns the schedule of the rule at this position; empty if its groups are not expected to run. */
    Optional<Schedule> schedule(int rule) {
        return schedules.computeIfAbsent(
                rule, any -> document().list().get(rule).timing().flatMap(Schedule::of));
    }

    /** Returns the schedule of a group that is judged by itself: that of its rule, or else the learned one. */
    Optional<Schedule> ownSchedule(Group group, int rule) {
        return rule >= 0
                ? schedule(rule)
                : group.runs().times().flatMap(LearnedSchedule::of).map(Schedule.class::cast);
    }

    /** Returns when the cron expression of a rule began to apply, in Unix seconds; 0 if it has none, or if the position is -1. */
    long since(int rule) {
        return rule >= 0
                        && document()
                                .list()
                                .get(rule)
                                .timing()
                                .filter(Timing::hasCron)
                                .isPresent()
                ? appliedAt(rule)
                : 0;
    }

    /** Returns when the interval or the cron expression of a rule began to apply, in Unix seconds; 0 if that is not known. */
    long appliedAt(int rule) {
        return active.scheduledSince().isEmpty()
                ? 0
                : TimeUnit.NANOSECONDS.toSeconds(active.scheduledSince().get(rule));
    }

    /** Returns when a group is due, without a grace. One that has never run is judged only by a cron expression. */
    Optional<Due> due(Schedule schedule, int rule, Group group) {
        long last = group.lastRunNanos() == 0 ? since(rule) : TimeUnit.NANOSECONDS.toSeconds(group.lastRunNanos());
        if (last == 0) {
            return Optional.empty();
        }
        Due due = schedule.after(last);
        if (due.expected() <= since(rule)) {
            // The crontab may have changed together with the rule, so an earlier run counts for the nearest time.
            Due following = schedule.after(due.expected());
            due = 2 * (due.expected() - last) < following.expected() - due.expected() ? following : due;
        }
        return Optional.of(due);
    }

    /** Returns the positions of the rules that expect a job by its name, except those that an earlier rule overrides. */
    List<Integer> naming(String job) {
        if (!document().expectedJobs().contains(job)) {
            return List.of();
        }
        return IntStream.range(0, document().list().size())
                .filter(rule -> document().list().get(rule).expectedJob().equals(Optional.of(job)))
                .filter(rule -> !selector(rule).matches(keyOf(rule))
                        || document().positionOf(keyOf(rule), Rule::timing) == rule)
                .boxed()
                .toList();
    }

    GroupSelector selector(int rule) {
        return document().list().get(rule).selector();
    }

    /** Returns the labels that all groups of a rule have. It must name a job. */
    GroupingKey keyOf(int rule) {
        return selector(rule).commonKey();
    }
}
