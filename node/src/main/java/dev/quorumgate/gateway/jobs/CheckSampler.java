package dev.quorumgate.gateway.jobs;

import com.google.common.base.Suppliers;
import com.google.common.primitives.ImmutableLongArray;
import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.jobs.cache.EvaluationClock;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Selects the checks of a large job that determine its state, alerts and description, and counts the others. The job
 * is then evaluated like a small one. Single-use.
 */
final class CheckSampler {
    /** The number of checks up to which a job is not sampled. */
    static final int UNSAMPLED_MAX = 40;

    /** The number of checks whose results make up a job's timeline and its table of runs. */
    private static final int LATEST_MAX = 100;

    /** The maximum number of checks that are tested against a learned interval, and of shared alerts. */
    static final int OVERDUE_MAX = 1000;

    /** Enough checks for each short list of a job, and to compare their labels. */
    private static final int FEW = 20;

    /** The number of periods with failures, of up to an hour each, that a timeline can show. */
    private static final int PERIODS_MAX = 10 * RunTimeline.LENGTH;

    private static final Comparator<CheckSummary> LATEST_RUN =
            (left, right) -> Long.compare(right.lastRunNanos(), left.lastRunNanos());
    private static final Comparator<CheckSummary> LATEST_ACTIVITY =
            (left, right) -> Long.compare(right.lastActivityNanos(), left.lastActivityNanos());
    private static final Comparator<CheckSummary> EARLIEST_DEADLINE =
            (left, right) -> Long.compare(left.deadlineSeconds(), right.deadlineSeconds());
    private static final Comparator<CheckSummary> WORST_FIRST =
            (left, right) -> left.state().rank() != right.state().rank()
                    ? Integer.compare(left.state().rank(), right.state().rank())
                    : LATEST_ACTIVITY.compare(left, right);

    /**
     * The checks that a sample omits.
     *
     * @param scheduled the number of checks that a declared schedule expects
     * @param unscheduled the number of checks that use the learned interval
     * @param missed the number of checks that have missed their declared schedule, without a failure that explains it
     * @param missedFromSeconds from when the timeline shows each overdue check as missing
     * @param failingGroups the stored groups whose last run has failed
     */
    record Omitted(
            int listed,
            int scheduled,
            int unscheduled,
            int failing,
            int missed,
            ImmutableLongArray missedFromSeconds,
            List<GroupingKey> failingGroups) {
        static final Omitted NONE = new Omitted(0, 0, 0, 0, 0, ImmutableLongArray.of(), List.of());
    }

    /** Selects the first checks in some order, among those that pass a filter. */
    private record Quota(Predicate<CheckSummary> filter, TopK<CheckSummary> first) {}

    /** The overdue checks that share an alert, which has only the labels that all of them have. */
    private record SharedAlert(List<Label> commonLabels, TopK<CheckSummary> first) {}

    private final JobGroups groups;
    private final boolean mayMissLearnedInterval;
    private final List<Label> labelsOfUnscheduled = new ArrayList<>();
    private final List<Label> labelsOfListed = new ArrayList<>();
    private final int listedMax;
    private final boolean isDescribed;
    private final TopK<CheckSummary> latest;
    private final List<Quota> quotas = new ArrayList<>();
    private final List<Quota> troubleQuotas = new ArrayList<>();
    private final Map<List<?>, SharedAlert> sharedAlerts = new HashMap<>();
    private final NavigableMap<Long, CheckSummary> failedByPeriod = new TreeMap<>();
    private final Supplier<Long> periodNanos;
    private final BitSet selected = new BitSet();
    private final BitSet listed = new BitSet();
    private final BitSet scheduled = new BitSet();
    private final BitSet unscheduled = new BitSet();
    private final BitSet failing = new BitSet();
    private final BitSet missed = new BitSet();
    private final long[] missedFromSeconds;
    private final Map<Integer, List<GroupingKey>> failingGroups = new HashMap<>();
    private int offered;

    /**
     * Creates a sampler for a job's checks, which must be offered in the order of their numbers.
     *
     * @param listedMax the number of checks to show, worst first, or 0 if only the state and alerts are needed
     */
    CheckSampler(JobSnapshot job, JobGroups groups, int listedMax, EvaluationClock clock) {
        this.groups = groups;
        this.mayMissLearnedInterval = job.learnedDueTime()
                .filter(due -> clock.hasReached(due.expected()))
                .isPresent();
        this.listedMax = listedMax;
        this.isDescribed = listedMax > 0;
        this.latest = new TopK<>(LATEST_RUN, isDescribed ? LATEST_MAX : FEW);
        this.missedFromSeconds = new long[groups.checkCount()];
        this.periodNanos = Suppliers.memoize(
                () -> TimeUnit.SECONDS.toNanos(RunTimeline.burstGapSeconds(job.history(), Optional.empty())));
        addQuotasForState(job);
        if (isDescribed) {
            addQuotasForDescription();
        }
    }

    private void addQuotasForState(JobSnapshot job) {
        select(1, CheckSummary::usesLearnedInterval, LATEST_RUN);
        select(1, check -> check.isListed() && check.state() == Job.State.OK, LATEST_ACTIVITY);
        select(1, check -> check.deadlineSeconds() != CheckSummary.NEVER, EARLIEST_DEADLINE);
        select(
                1,
                check -> check.runningSinceNanos() != CheckSummary.NEVER,
                (left, right) -> Long.compare(left.runningSinceNanos(), right.runningSinceNanos()));
        job.learnedDueTime()
                .ifPresent(due -> select(
                        1,
                        check -> !check.activeRuns().isEmpty(),
                        Comparator.comparingLong(check -> -Deadline.of(due, Optional.empty(), check.activeRuns())
                                .overdue())));
        selectTroubled(
                JobAlert.ALERTS_PER_JOB_MAX,
                trouble -> trouble.failedAtNanos() != 0
                        || trouble.isFlapping()
                        || (trouble.isMissed() && trouble.sharedAlert().isEmpty()),
                Comparator.comparing(check -> troubleOf(check).key()));
        selectLatest(1, CheckSummary.Trouble::failedAtNanos);
        select(
                1,
                check -> check.usesLearnedInterval()
                        && check.trouble() != null
                        && troubleOf(check).explainsMissingRun(),
                Comparator.comparingLong(check -> -troubleOf(check).failedAtNanos()));
        selectTroubled(OVERDUE_MAX, CheckSummary.Trouble::hasExceededLongestGap, LATEST_ACTIVITY.reversed());
    }

    private void addQuotasForDescription() {
        select(listedMax, CheckSummary::isListed, WORST_FIRST);
        select(1, check -> check.usesLearnedInterval() && check.state() != Job.State.FAILING, LATEST_ACTIVITY);
        select(FEW, CheckSummary::hasWarnings, LATEST_ACTIVITY);
        select(FEW, CheckSummary::hasSkippedRun, LATEST_RUN);
        selectTroubled(FEW, CheckSummary.Trouble::isMissed, LATEST_RUN.reversed());
        selectTroubled(FEW, CheckSummary.Trouble::isFlapping, WORST_FIRST);
        selectLatest(1, CheckSummary.Trouble::outputNanos);
        selectLatest(
                FEW,
                trouble -> trouble.failureTimes().isEmpty()
                        ? 0
                        : trouble.failureTimes().get(trouble.failureTimes().length() - 1));
    }

    private void select(int count, Predicate<CheckSummary> filter, Comparator<CheckSummary> order) {
        quotas.add(new Quota(filter, new TopK<>(order, count)));
    }

    private void selectTroubled(int count, Predicate<CheckSummary.Trouble> filter, Comparator<CheckSummary> order) {
        troubleQuotas.add(new Quota(check -> filter.test(troubleOf(check)), new TopK<>(order, count)));
    }

    private void selectLatest(int count, ToLongFunction<CheckSummary.Trouble> time) {
        selectTroubled(
                count,
                trouble -> time.applyAsLong(trouble) != 0,
                Comparator.comparingLong(check -> -time.applyAsLong(troubleOf(check))));
    }

    private static CheckSummary.Trouble troubleOf(CheckSummary check) {
        return Objects.requireNonNull(check.trouble());
    }

    void offer(CheckSummary check) {
        int number = offered++;
        listed.set(number, check.isListed());
        scheduled.set(number, check.deadlineSeconds() != CheckSummary.NEVER);
        unscheduled.set(number, check.usesLearnedInterval());
        if (mayMissLearnedInterval && check.usesLearnedInterval()) {
            selectIfLabelsDiffer(number, labelsOfUnscheduled);
        }
        if (listedMax > 1 && check.isListed()) {
            selectIfLabelsDiffer(number, labelsOfListed);
        }
        latest.offer(check);
        offer(check, quotas);
        CheckSummary.Trouble trouble = check.trouble();
        if (trouble == null) {
            return;
        }
        failing.set(number, check.state() == Job.State.FAILING);
        missed.set(number, trouble.isMissed());
        missedFromSeconds[number] = trouble.missedFromSeconds();
        if (!isDescribed && !trouble.failingGroups().isEmpty()) {
            failingGroups.put(number, trouble.failingGroups());
        }
        offer(check, troubleQuotas);
        trouble.sharedAlert().ifPresent(alert -> offerToSharedAlert(check, number, alert));
        for (int i = 0; isDescribed && i < trouble.failureTimes().length(); i++) {
            // One failed check is enough to show a run as failed.
            failedByPeriod.putIfAbsent(trouble.failureTimes().get(i) / periodNanos.get(), check);
            if (failedByPeriod.size() > PERIODS_MAX) {
                failedByPeriod.pollFirstEntry();
            }
        }
    }

    private static void offer(CheckSummary check, List<Quota> quotas) {
        for (int i = 0; i < quotas.size(); i++) {
            Quota quota = quotas.get(i);
            if (quota.filter.test(check)) {
                quota.first.offer(check);
            }
        }
    }

    private void offerToSharedAlert(CheckSummary check, int number, List<?> id) {
        if (sharedAlerts.size() < OVERDUE_MAX || sharedAlerts.containsKey(id)) {
            SharedAlert alert = sharedAlerts.computeIfAbsent(
                    id, any -> new SharedAlert(new ArrayList<>(), new TopK<>(EARLIEST_DEADLINE, FEW)));
            selectIfLabelsDiffer(number, alert.commonLabels);
            alert.first.offer(check);
        }
    }

    /**
     * Keeps the labels that the selected checks have in common equal to those of all checks.
     *
     * @param common the common labels so far, which are empty at first, and then include {@code job}
     */
    private void selectIfLabelsDiffer(int number, List<Label> common) {
        if (common.size() != 1) {
            List<Label> labels = groups.keyOf(number).labels().labels();
            if (common.isEmpty() ? common.addAll(labels) : common.retainAll(labels)) {
                selected.set(number);
            }
        }
    }

    /** Selects a check whatever its summary says. */
    void include(int number) {
        selected.set(number);
    }

    /** Returns the numbers of the selected checks, once all checks have been offered. */
    IntStream finish() {
        Stream.concat(
                        Stream.concat(quotas.stream(), troubleQuotas.stream()).map(Quota::first),
                        sharedAlerts.values().stream().map(SharedAlert::first))
                .forEach(first -> first.toSortedList().forEach(this::include));
        failedByPeriod.values().forEach(this::include);
        includeLatest();
        return selected.stream();
    }

    /** A row of the job list has no table of runs, so beyond a few checks, it needs only one for each run. */
    private void includeLatest() {
        List<CheckSummary> latestFirst = latest.toSortedList();
        int runs = 1;
        for (int i = 0; i < latestFirst.size(); i++) {
            boolean isEarlierRun = isDescribed
                    && i > 0
                    && latestFirst.get(i - 1).lastRunNanos()
                                    - latestFirst.get(i).lastRunNanos()
                            >= periodNanos.get();
            runs += isEarlierRun ? 1 : 0;
            if (i < FEW || listedMax > 1 || (isEarlierRun && runs <= RunTimeline.LENGTH)) {
                include(latestFirst.get(i));
            }
        }
    }

    private void include(CheckSummary check) {
        selected.set(groups.checkKeyHashes().numberOf(check.keyHash()));
    }

    /** Returns the checks that {@link #finish} has not selected. */
    Omitted omitted() {
        List.of(listed, scheduled, unscheduled, failing, missed).forEach(checks -> checks.andNot(selected));
        ImmutableLongArray.Builder missedFrom = ImmutableLongArray.builder();
        for (int number = 0; isDescribed && number < offered; number++) {
            if (missedFromSeconds[number] != 0 && !selected.get(number)) {
                missedFrom.add(missedFromSeconds[number]);
            }
        }
        selected.stream().forEach(failingGroups::remove);
        return new Omitted(
                listed.cardinality(),
                scheduled.cardinality(),
                unscheduled.cardinality(),
                failing.cardinality(),
                missed.cardinality(),
                missedFrom.build(),
                failingGroups.values().stream().flatMap(List::stream).toList());
    }
}
