package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.ProcessHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunFamilies;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.LastSuccess;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The runs of one group, whether the group is stored, expired or deleted. Converts the group's recorded pings, pushes
 * and OTLP processes into {@link RunResult}s. Times are Unix nanoseconds.
 *
 * @param latestNanos the time of the group's last run, start ping or rejected push
 */
record GroupRuns(Group group, Presence presence, GroupPolicy facts, long latestNanos) {
    static final Comparator<GroupRuns> OLDEST_FIRST = (one, other) -> one.latestNanos != other.latestNanos
            ? Long.compare(one.latestNanos, other.latestNanos)
            : one.key().compareTo(other.key());

    enum Presence {
        STORED,
        EXPIRED,
        /** The group was deleted. Its successes still count, but its failures do not. */
        DELETED,
        /** The push that would have created the group was rejected. */
        NEVER_STORED,
        /** The group is a placeholder for a job that a schedule expects, but that has no matching group. */
        AWAITED
    }

    GroupRuns(Group group, Presence presence, GroupPolicy facts) {
        this(group, presence, facts, latestNanosOf(group));
    }

    static boolean areAllGood(Group group) {
        RunHistory runs = group.runs();
        return group.isLastPushSuccessful()
                && runs.pings().open().isEmpty()
                && areGood(runs.pings().ended())
                && areGood(runs.pushes())
                && areGood(runs.processes().runs());
    }

    private static boolean areGood(List<Run> runs) {
        return runs.isEmpty() || runs.stream().noneMatch(Run::isFailure);
    }

    /**
     * Returns when a group's first run ended, 1 if it ended at an unknown time before log format 9, or 0 if the group
     * has never run.
     */
    static long firstRunNanos(Group group) {
        List<Run> pings = group.runs().pings().ended();
        long first =
                group.pace().isEmpty() ? group.lastRunNanos() : group.pace().firstNanos();
        if (!pings.isEmpty()) {
            return Math.min(first, pings.get(0).timeNanos());
        }
        boolean isUnknown = group.pace().isEmpty()
                && group.pushSequence() > group.since()
                && group.runs().pings().open().isEmpty();
        return isUnknown ? Math.min(first, 1) : first;
    }

    /** Returns false if the group has certainly run at most once, given the minimum time between two runs. */
    static boolean mayHaveRepeated(Group group, long gapNanos) {
        return group.lastRunNanos() - firstRunNanos(group) >= gapNanos;
    }

    GroupingKey key() {
        return group.key();
    }

    private static long latestNanosOf(Group group) {
        List<PingHistory.Start> open = group.runs().pings().open();
        List<Run> pushes = group.runs().pushes();
        return Math.max(
                Math.max(group.lastRunNanos(), group.failure().timeNanos()),
                Math.max(
                        open.isEmpty() ? 0 : open.get(open.size() - 1).timeNanos(),
                        pushes.isEmpty() ? 0 : pushes.get(pushes.size() - 1).timeNanos()));
    }

    PingHistory pings() {
        return group.runs().pings();
    }

    /** Returns the time of the last success recorded in this group, or 0 if there is none. */
    long lastSuccessNanos() {
        if (facts.lastSuccess().isPresent()) {
            return TimeUnit.SECONDS.toNanos(facts.lastSuccess().get());
        }
        if (facts.metCondition() != null) {
            return 0;
        }
        List<Run> runs = pings().ended().isEmpty() ? group.runs().processes().runs() : pings().ended();
        if (facts.isCalm() || (runs.isEmpty() && pings().open().isEmpty())) {
            return group.lastRunNanos();
        }
        // The gauge keeps the time after the run has been evicted from the history.
        return runs.stream()
                .filter(run -> !run.isFailure())
                .mapToLong(Run::timeNanos)
                .max()
                .orElseGet(() -> TimeUnit.SECONDS.toNanos(
                        LastSuccess.of(group, RunFamilies.SUCCESS.metricName()).orElse(0L)));
    }

    /**
     * Returns when the group's last OTLP process is considered to have exited, or 0 if no process has a known start
     * time.
     */
    long exportsUntilNanos() {
        long until = 0;
        for (Run run : group.runs().processes().runs()) {
            until = run.startNanos() == 0 ? until : Math.max(until, ProcessHistory.silentAt(run));
        }
        return until;
    }

    /**
     * Returns the time before which runs have been evicted from the group's history, or 0 if the history is complete.
     */
    long horizonNanos() {
        return Stream.of(
                        pings().ended(),
                        group.runs().pushes(),
                        group.runs().processes().runs())
                .filter(runs -> runs.size() == RunHistory.KEPT)
                .mapToLong(runs -> runs.get(0).isOfProcess()
                        ? runs.get(0).beginNanos()
                        : runs.get(0).timeNanos())
                .max()
                .orElse(0);
    }

    /**
     * Returns the results of the group's finished runs. An OTLP process whose counters are still too low has no result
     * until it stops exporting.
     */
    List<RunResult> reports(long nowNanos) {
        List<RunResult> reports = new ArrayList<>();
        if (presence == Presence.AWAITED) {
            return reports;
        }
        long lastFailure = 0;
        for (Run run : pings().ended()) {
            lastFailure = run.isFailure() ? run.timeNanos() : lastFailure;
        }
        for (Run run : pings().ended()) {
            reports.add(
                    report(RunResult.Source.PING, run, run.timeNanos() == lastFailure ? pings().output() : "", true));
        }
        for (Run run : group.runs().processes().runs()) {
            if (!ProcessHistory.isOpen(run, nowNanos)) {
                reports.add(report(
                        RunResult.Source.PROCESS,
                        run,
                        "",
                        facts.conditions().stream()
                                .anyMatch(condition -> condition.text().equals(run.detail()))));
            }
        }
        addPushes(reports);
        return reports;
    }

    /**
     * Adds the results of the group's pushes. The history records only failures and recoveries, so the last push's
     * result is derived from the group's current state.
     */
    private void addPushes(List<RunResult> reports) {
        List<Run> pushes = group.runs().pushes();
        Run problem = group.runs().problem().orElse(null);
        for (Run run : pushes.subList(0, pushes.size() - (problem == null ? 0 : 1))) {
            FailureCause fault = run.isFailure() ? FailureCause.of(key(), run, "") : null;
            boolean isRefusal = fault != null && fault.cause() == FailureCause.Cause.REFUSED;
            reports.add(ofPush(RunResult.Source.REFUSAL, run.timeNanos(), isRefusal ? fault : null));
            if (!isRefusal) {
                reports.add(ofPush(RunResult.Source.CONDITION, run.timeNanos(), fault));
            }
        }
        long recorded = pushes.isEmpty() ? 0 : pushes.get(pushes.size() - 1).timeNanos();
        long accepted = pings().ended().isEmpty() ? group.lastRunNanos() : group.metricsPushNanos();
        FailureCause refusal = refusal(problem);
        if (refusal != null || problem != null || accepted > recorded) {
            reports.add(ofPush(
                    RunResult.Source.REFUSAL,
                    Math.max(recorded, refusal == null ? accepted : refusal.timeNanos()),
                    refusal));
        }
        FailureCause met = facts.metCondition();
        if (met != null) {
            reports.add(ofPush(RunResult.Source.CONDITION, Math.max(recorded, met.timeNanos()), met));
        } else if (problem != null && problem.kind() == Run.Kind.CONDITION_MET) {
            // The rule has changed, which also clears the earlier failures.
            reports.add(report(RunResult.Source.CONDITION, problem, "", false));
            reports.replaceAll(each -> each.source() == RunResult.Source.CONDITION && each.isFailure()
                    ? new RunResult(each.source(), key(), 0, each.timeNanos(), "", each.fault(), false)
                    : each);
        } else if (accepted > recorded && group.runs().processes().runs().isEmpty()) {
            reports.add(ofPush(RunResult.Source.CONDITION, accepted, null));
        }
    }

    private @Nullable FailureCause refusal(@Nullable Run problem) {
        FailureCause ofGroup = group.isLastPushSuccessful() ? null : FailureCause.of(key(), group.failure());
        if (problem == null || problem.kind() == Run.Kind.CONDITION_MET) {
            return ofGroup;
        }
        // Only the group stores the reason for a partially rejected export.
        return problem.detail().isEmpty() && group.failure().timeNanos() != 0
                ? FailureCause.of(key(), group.failure())
                : FailureCause.later(ofGroup, FailureCause.of(key(), problem, ""));
    }

    /** Creates the result of a push. A push between a start ping and its end ping gets that run's start time. */
    private RunResult ofPush(RunResult.Source source, long timeNanos, @Nullable FailureCause fault) {
        long start = 0;
        for (Run run : pings().ended()) {
            start = run.beginNanos() <= timeNanos && timeNanos <= run.timeNanos() ? run.startNanos() : start;
        }
        return report(source, start, timeNanos, "", fault);
    }

    RunResult report(
            RunResult.Source source, long startNanos, long timeNanos, String host, @Nullable FailureCause fault) {
        return new RunResult(
                source, key(), startNanos, timeNanos, host, fault, fault == null || presence != Presence.DELETED);
    }

    private RunResult report(RunResult.Source source, Run run, String output, boolean isStillAFailure) {
        return new RunResult(
                source,
                key(),
                run.startNanos(),
                run.timeNanos(),
                run.host(),
                run.isFailure() ? FailureCause.of(key(), run, output) : null,
                !run.isFailure() || (isStillAFailure && presence != Presence.DELETED));
    }
}
