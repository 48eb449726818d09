package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.address.KeyPatterns;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.Group;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A check's runs as of a given instant. The instant matters because a started run becomes a failure once it exceeds its
 * time limit. Times are Unix nanoseconds.
 */
final class CheckRuns {
    /** While a job's interval is unknown, reports within this duration count as one run. */
    static final Duration DEFAULT_GAP = Duration.ofHours(1);

    /**
     * One more than the number of successful runs that clears a flapping alert, because the latest group may still be
     * running.
     */
    private static final int RECENT_GROUPS = 4;

    private final Check check;
    private final JobSnapshot job;
    private final Instant now;
    private final long nowNanos;

    /** The results that depend on the clock: unfinished runs, and the age of {@code last_success}. */
    private final List<RunResult> timedReports = new ArrayList<>();

    /** All run results. Built lazily, because the state of most checks can be determined without them. */
    private @Nullable List<RunResult> reports;

    private boolean isCalm = true;
    private long firstRunNanos = Long.MAX_VALUE;
    private long lastRunNanos;
    private long longestPauseSeconds;
    private long runningSinceNanos = Long.MAX_VALUE;
    private long endsByNanos;

    CheckRuns(Check check, JobSnapshot job, Instant now) {
        this.check = check;
        this.job = job;
        this.now = now;
        this.nowNanos = ChronoUnit.NANOS.between(Instant.EPOCH, now);
        int left = check.groups().size();
        for (GroupRuns each : check.groups()) {
            if (!each.facts().isCalm()) {
                isCalm = false;
                each.pings().open().forEach(start -> add(each, start));
                each.facts().lastSuccess().ifPresent(seconds -> timedReports.add(lastSuccess(each, seconds)));
            }
            if (!each.group().runs().processes().runs().isEmpty()) {
                endsByNanos = Math.max(endsByNanos, each.exportsUntilNanos());
            }
            addTimes(each.group(), --left < RunTimeline.LENGTH - 1);
        }
    }

    private void add(GroupRuns group, PingHistory.Start start) {
        Duration limit = job.ledger()
                .runLimit(group.key(), group.pings(), policy().ofPings(), job.rules(), SelectorMatcher.DIRECT);
        long deadline = start.timeNanos() + limit.toNanos();
        if (nowNanos > deadline) {
            timedReports.add(group.report(
                    RunResult.Source.PING,
                    0,
                    start.timeNanos(),
                    start.host(),
                    FailureCause.unfinished(
                            group.key(), start, limit, group.pings().log())));
        } else if (group.presence() != GroupRuns.Presence.DELETED
                && group.pings()
                        .running()
                        .filter(first -> first.timeNanos() <= start.timeNanos())
                        .isPresent()) {
            runningSinceNanos = Math.min(runningSinceNanos, start.timeNanos());
            endsByNanos = Math.max(endsByNanos, deadline);
        }
    }

    /**
     * Evaluates a group's {@code last_success} gauge. The group fails if the gauge is missing, or if the next success
     * is overdue and the group has pushed in a later run than its last success.
     */
    private RunResult lastSuccess(GroupRuns runs, long seconds) {
        Group group = runs.group();
        Optional<Long> unsuccessfulFrom = schedule()
                .map(schedule -> schedule.after(seconds).with(policy().grace()))
                .filter(due -> seconds != 0 && due.isOverdue(now))
                .map(due -> TimeUnit.SECONDS.toNanos((seconds + due.expected()) / 2))
                .filter(from -> group.pushTimeNanos() >= from);
        FailureCause fault = seconds == 0
                ? FailureCause.ofGauge(
                        group,
                        job.rules()
                                        .first(group.key(), Rule::lastSuccess, SelectorMatcher.DIRECT)
                                        .orElseThrow() + " contains no success timestamp")
                : unsuccessfulFrom
                        .map(any -> FailureCause.ofGauge(
                                group, "its last success was at " + Instant.ofEpochSecond(seconds)))
                        .orElse(null);
        return runs.report(
                RunResult.Source.LAST_SUCCESS, unsuccessfulFrom.orElse(0L), group.pushTimeNanos(), "", fault);
    }

    /**
     * Updates the first run, last run and longest gap with a group's run times.
     *
     * @param followsPrevious true if the group directly follows the previously added group; false for old groups, which
     *     are only sampled
     */
    private void addTimes(Group group, boolean followsPrevious) {
        long last = group.lastRunNanos();
        if (last != 0) {
            long first = GroupRuns.firstRunNanos(group);
            long sincePrevious =
                    lastRunNanos == 0 || !followsPrevious ? 0 : TimeUnit.NANOSECONDS.toSeconds(first - lastRunNanos);
            longestPauseSeconds = Math.max(
                    longestPauseSeconds, Math.max(sincePrevious, group.pace().longestPauseSeconds()));
            firstRunNanos = Math.min(
                    firstRunNanos, group.pace().isEmpty() ? first : group.pace().firstNanos());
            lastRunNanos = Math.max(lastRunNanos, last);
        }
    }

    Check check() {
        return check;
    }

    JobPolicy policy() {
        return check.policy();
    }

    /** Returns the run results of all the check's groups, oldest first. */
    List<RunResult> reports() {
        if (reports == null) {
            List<RunResult> all = new ArrayList<>();
            check.groups().forEach(each -> all.addAll(each.reports(nowNanos)));
            all.addAll(timedReports);
            all.sort(RunResult.OLDEST_FIRST);
            reports = all;
        }
        return reports;
    }

    /** Returns whether all the check's groups are {@linkplain GroupPolicy#isCalm free of failures}. */
    boolean isCalm() {
        return isCalm;
    }

    /** Returns this check with all its failures, but only its latest successful groups. */
    CheckRuns abridged() {
        List<GroupRuns> kept = new ArrayList<>();
        int left = check.groups().size();
        for (GroupRuns each : check.groups()) {
            if (--left < RECENT_GROUPS || !each.facts().isCalm()) {
                kept.add(each);
            }
        }
        return kept.size() == check.groups().size()
                ? this
                : new CheckRuns(new Check(check.key(), policy(), check.stated(), kept), job, now);
    }

    long lastRunNanos() {
        return lastRunNanos;
    }

    /** Returns the deadline for the check's runs in progress, or 0 if there are none. */
    long endsByNanos() {
        return endsByNanos;
    }

    Optional<Instant> runningSince() {
        return runningSinceNanos == Long.MAX_VALUE
                ? Optional.empty()
                : Optional.of(Instant.ofEpochSecond(0, runningSinceNanos));
    }

    long longestPauseSeconds() {
        return longestPauseSeconds;
    }

    /** Returns the time between the check's first and last run. */
    Duration age() {
        return Duration.ofNanos(Math.max(0, lastRunNanos - firstRunNanos));
    }

    /**
     * Returns whether this check may have succeeded in the same job run in which {@code other} last succeeded, or in
     * which it failed if it has never succeeded.
     */
    boolean ranBeside(CheckRuns other) {
        long time = other.successes().max().orElse(other.check.latest().latestNanos());
        // Successful pushes are not recorded, and a learned interval mistakes hosts with staggered schedules for a
        // single host.
        boolean hasRecords = !policy().isLearned()
                && check.latest().horizonNanos() == 0
                && !check.latest().pings().ended().isEmpty();
        return !equals(other)
                && ((!hasRecords && firstRunNanos <= time && time <= lastRunNanos)
                        || LongStream.concat(successes(), LongStream.of(firstRunNanos))
                                .anyMatch(own -> Math.abs(own - time) <= gapNanos()));
    }

    private LongStream successes() {
        return reports().stream()
                .filter(each -> each.source().hasRuns() && !each.isFailure())
                .mapToLong(RunResult::timeNanos);
    }

    /**
     * Returns when the check becomes overdue according to the gaps between its runs, in Unix seconds; see
     * {@link OverduePrefilter#overdueAt}.
     */
    long silentAt() {
        return lastRunNanos == 0
                ? Long.MAX_VALUE
                : OverduePrefilter.overdueAt(firstRunNanos, lastRunNanos, longestPauseSeconds, policy().eachGroup());
    }

    private Optional<Schedule> schedule() {
        return policy().isLearned() ? job.learned().get() : policy().schedule();
    }

    /**
     * Returns the run window, which is half the job's interval. Reports at least this far apart belong to different
     * runs.
     */
    long gapNanos() {
        return policy().schedule().isPresent()
                ? policy().interval().toNanos() / 2
                : job.learned()
                        .get()
                        .map(learned -> learned.interval().dividedBy(2))
                        .orElse(DEFAULT_GAP)
                        .toNanos();
    }

    /**
     * Returns whether this check has run at most once, so that automatic grouping lets newer checks supersede it. The
     * single run may include several pushes and retries.
     */
    boolean isOneOff() {
        // Each stage of a run may send a ping, and the run may last longer than a learned interval.
        if (!policy().isAutomatic() || check.hasSeveralSuccessfulGroups()) {
            return false;
        }
        List<RunResult> all = reports();
        long first = all.isEmpty()
                ? firstRunNanos
                : Math.min(firstRunNanos, all.get(0).timeNanos());
        long last = all.isEmpty()
                ? lastRunNanos
                : Math.max(lastRunNanos, all.get(all.size() - 1).timeNanos());
        long span = Math.max(0, last - first);
        return span == 0 || span < runNanos();
    }

    private long runNanos() {
        boolean isBuild = policy().isLearned()
                && !policy().runNumber(check.latest().key()).isEmpty();
        return Math.max(gapNanos(), isBuild ? DEFAULT_GAP.toNanos() : 0);
    }

    /** Returns whether the given group of this check has run only once, and can therefore supersede a one-off. */
    boolean hasRunOnce(GroupRuns group) {
        return !GroupRuns.mayHaveRepeated(group.group(), Math.max(1, runNanos()));
    }

    /**
     * Indexes checks by the schedule, team and environment of the one-offs that they can supersede. A one-off without a
     * team or environment can be superseded from any team or environment.
     */
    static Map<Family, List<CheckRuns>> byFamily(List<CheckRuns> checks) {
        Map<Family, List<CheckRuns>> families = new LinkedHashMap<>();
        checks.forEach(check -> Stream.of(
                        check.family(), new Family(check.policy().plan(), List.of()))
                .distinct()
                .forEach(family -> families.computeIfAbsent(family, any -> new ArrayList<>())
                        .add(check)));
        return families;
    }

    Optional<List<Label>> pipeline() {
        return policy().plan().rule().isEmpty() && isOneOff()
                ? KeyPatterns.pipeline(check.key().labels())
                : Optional.empty();
    }

    CheckRuns with(JobPolicy policy, Optional<Job.Description> stated) {
        return new CheckRuns(new Check(check.key(), policy, stated, check.groups()), job, now);
    }

    Family family() {
        return new Family(policy().plan(), KeyPatterns.scope(check.key().labels()));
    }

    /**
     * Identifies the checks that share a schedule, team and environment, and can therefore supersede each other's
     * one-offs.
     */
    record Family(JobPolicy.Plan plan, List<Label> scope) {}
}
