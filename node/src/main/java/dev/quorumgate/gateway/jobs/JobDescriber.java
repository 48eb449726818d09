package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Warning;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Converts a {@link JobEvaluation} into the {@link Job} that the web UI, the API and the CLI show.
 *
 * @param trashed the job's groups in the trash, whose runs still appear in the timeline
 * @param canSeeAllGroups true if the client may see all the job's groups. Otherwise the job's push history is not used,
 *     because runs of hidden groups would look successful
 */
record JobDescriber(
        JobEvaluation evaluation, List<GroupRuns> trashed, boolean canSeeAllGroups, Predicate<GroupingKey> isVisible) {
    private static final int LISTED_MAX = 20;
    static final int CHECKS_MAX = 100;
    private static final int REPORTS_MAX = 100;
    private static final int OLDER_GROUPS_MAX = 500;

    /**
     * Builds the description of the job.
     *
     * @param checkFilter selects the checks to include, by list position and check key
     */
    Job describeJob(BiPredicate<Integer, GroupingKey> checkFilter) {
        JobSnapshot snapshot = evaluation.snapshot();
        List<CheckRuns> checks = sortChecksWorstFirst();
        Job.State state = evaluation.state();
        Optional<Job.Expectation> next = evaluation.nextExpectedRun().flatMap(this::toExpectation);
        List<PastRun> runs = buildJobTimeline(withTrashedGroups(selectTimelineChecks()), next);
        List<Job.CheckState> described = IntStream.range(0, checks.size())
                .filter(i -> checkFilter.test(i, checks.get(i).check().key().labels()))
                .mapToObj(checks::get)
                .map(check -> describeCheck(check, evaluation.checks().size() == 1 ? runs : buildCheckTimeline(check)))
                .toList();
        Optional<FailureCause> failure = evaluation.latestFailure();
        Optional<CheckRuns> worstCheck = checks.stream()
                .filter(check -> evaluation.stateOf(check) == state)
                .findFirst();
        return new Job(
                snapshot.name(),
                state,
                snapshot.storedGroups(),
                (int) checks.stream()
                                .filter(check -> evaluation.failureOf(check).isPresent())
                                .count()
                        + snapshot.omitted().failing(),
                evaluation.lastRunNanos(canSeeAllGroups),
                worstCheck.flatMap(check -> findJobLastSuccess(check, runs)),
                next,
                summarizeOverdueChecks(),
                failure,
                failure.filter(cause -> !cause.output().isEmpty()).or(this::findLastFailureOutput),
                checks.stream()
                        .flatMap(check -> check.startedRuns().runningSince().stream())
                        .min(Comparator.naturalOrder()),
                runs,
                described.isEmpty() ? List.of() : collectRecentResults(withTrashedGroups(evaluation.checks())),
                collectLatestWarnings(),
                checks.stream()
                        .flatMap(check -> evaluation.detectFlapping(check).stream())
                        .limit(LISTED_MAX)
                        .toList(),
                checks.stream()
                        .flatMap(check -> visiblePingSettings(check).stream())
                        .max(Comparator.comparingLong(Job.DeclaredSettings::sinceNanos)),
                worstCheck.map(new StateExplanations(evaluation)::explainState).orElse(""),
                described.isEmpty() ? List.of() : GroupingHints.of(evaluation),
                checks.size() + snapshot.omitted().listed(),
                described);
    }

    private List<CheckRuns> sortChecksWorstFirst() {
        return evaluation.checks().stream()
                .filter(evaluation::isListed)
                .sorted(Comparator.<CheckRuns>comparingInt(
                                check -> evaluation.stateOf(check).rank())
                        .thenComparingLong(check -> -check.check().latestGroup().lastActivityNanos()))
                .toList();
    }

    private Job.CheckState describeCheck(CheckRuns check, List<PastRun> runs) {
        StateExplanations explanations = new StateExplanations(evaluation);
        return new Job.CheckState(
                check.check().key().labels(),
                check.check().latestGroup().key(),
                evaluation.stateOf(check),
                explanations.explainState(check),
                canSeeAllGroups || !check.check().hasGroupWith(GroupRuns.Presence.AWAITED) ? check.lastRunNanos() : 0,
                findCheckLastSuccess(check, () -> runs),
                evaluation.expectedRunOf(check).flatMap(this::toExpectation),
                evaluation.failureOf(check).map(ActiveFailures.Failure::cause),
                evaluation.detectFlapping(check),
                check.startedRuns().runningSince(),
                runs,
                collectRecentResults(List.of(check)),
                visiblePingSettings(check),
                explanations.suggestSettings(check));
    }

    /**
     * Returns the last success of the check that determines the job's state. For a placeholder, falls back to the
     * job's runs, because their groups are gone.
     */
    private Optional<Instant> findJobLastSuccess(CheckRuns worstCheck, List<PastRun> runs) {
        boolean isOnlyCheck = evaluation.checks().size() == 1;
        boolean hasPredecessors = isOnlyCheck && worstCheck.check().hasGroupWith(GroupRuns.Presence.AWAITED);
        return findCheckLastSuccess(worstCheck, () -> isOnlyCheck ? runs : buildCheckTimeline(worstCheck))
                .or(() -> hasPredecessors ? LastSuccessFinder.findInRuns(runs) : Optional.empty());
    }

    private Optional<Instant> findCheckLastSuccess(CheckRuns check, Supplier<List<PastRun>> runs) {
        if (check.check().latestGroup().presence() == GroupRuns.Presence.AWAITED) {
            return Optional.empty();
        }
        boolean hasJobHistory = canSeeAllGroups && evaluation.checks().size() == 1;
        return LastSuccessFinder.findForCheck(
                check, () -> hasJobHistory || RunTimeline.pushHistoryOf(check).isPresent() ? runs.get() : List.of());
    }

    private Optional<Job.DeclaredSettings> visiblePingSettings(CheckRuns check) {
        return check.check()
                .pingSettings()
                .filter(settings -> isVisible.test(settings.key()))
                .map(settings -> new Job.DeclaredSettings(
                        settings.settings(),
                        settings.key(),
                        evaluation.snapshot().redactor().redactAddress(settings.key(), settings.source()),
                        settings.sinceNanos()));
    }

    private Optional<Job.Expectation> toExpectation(ExpectedRun expected) {
        JobPolicy policy = expected.latestCheck().policy();
        return expected.schedule()
                .get()
                .map(schedule -> new Job.Expectation(
                        schedule,
                        expected.due(),
                        policy.grace(),
                        expected.sinceSeconds(),
                        policy.scheduleOrigin(),
                        policy.scheduleKey().ruleNumber(),
                        policy.graceOrigin(),
                        evaluation.isExplainedByFailure(expected)));
    }

    /**
     * Returns the checks whose results make up the job's timeline. Hundreds of checks with one group per run would only
     * duplicate each other's successes, so beyond a budget, a check with several groups is included only if it has
     * failed.
     */
    private List<CheckRuns> selectTimelineChecks() {
        List<CheckRuns> latestFirst = new ArrayList<>(evaluation.checks());
        latestFirst.sort(Comparator.comparingLong(check -> -check.lastRunNanos()));
        Set<CheckRuns> excess = new HashSet<>();
        int olderGroups = 0;
        for (CheckRuns check : latestFirst) {
            if (olderGroups >= OLDER_GROUPS_MAX && check.check().groups().size() > 1) {
                excess.add(check);
            }
            olderGroups += check.check().groups().size() - 1;
        }
        List<CheckRuns> checks = new ArrayList<>(evaluation.checks());
        checks.removeIf(check -> excess.contains(check) && check.isFailureFree());
        checks.replaceAll(check -> excess.contains(check) ? check.withoutOldSuccesses() : check);
        return checks;
    }

    private List<CheckRuns> withTrashedGroups(List<CheckRuns> checks) {
        List<CheckRuns> combined = new ArrayList<>(checks);
        trashed.forEach(each -> combined.add(new CheckRuns(
                new Check(new CheckKey(each.key()), each.groupPolicy().jobPolicy(), Optional.empty(), List.of(each)),
                evaluation.snapshot(),
                evaluation.clock())));
        return combined;
    }

    /**
     * Returns the latest per-group results, plus the latest failures even if many successes are newer. A successful
     * push is omitted if its group also sends pings, which report the same run.
     */
    private static List<PastRun> collectRecentResults(List<CheckRuns> checks) {
        TopK<RunResult> latest = new TopK<>(RunResult.OLDEST_FIRST.reversed(), REPORTS_MAX);
        TopK<RunResult> failures = new TopK<>(RunResult.OLDEST_FIRST.reversed(), LISTED_MAX);
        for (CheckRuns check : checks) {
            Set<GroupingKey> keysWithPings = new HashSet<>();
            check.results().stream()
                    .filter(each -> each.source() == RunResult.Source.PING)
                    .forEach(each -> keysWithPings.add(each.key()));
            check.results().stream()
                    .filter(each -> each.isFailure()
                            || (keysWithPings.contains(each.key())
                                    ? each.source() == RunResult.Source.PING
                                    : each.source().countsAsRun()))
                    .forEach(latest::offer);
            check.results().stream().filter(RunResult::isFailure).forEach(failures::offer);
        }
        List<RunResult> listed = latest.toSortedList();
        return Stream.concat(listed.stream(), failures.toSortedList().stream().filter(each -> !listed.contains(each)))
                .map(List::of)
                .map(RunTimeline::toPastRun)
                .toList();
    }

    private List<PastRun> buildJobTimeline(List<CheckRuns> checks, Optional<Job.Expectation> next) {
        boolean hasSeveralExpected = evaluation.expectedRuns().size() > 1;
        List<PastRun> runs = new RunTimeline(
                        checks,
                        evaluation.snapshot().history().filter(any -> canSeeAllGroups),
                        next,
                        evaluation.clock().read())
                .buildForJob(hasSeveralExpected);
        return hasSeveralExpected ? MissedRuns.markMissed(runs, evaluation) : runs;
    }

    /** Builds the run timeline of a single check. A check that ran once does not miss the runs of a learned interval. */
    private List<PastRun> buildCheckTimeline(CheckRuns check) {
        Optional<ExpectedRun> expected =
                evaluation.expectedRunOf(check).filter(run -> run.checks().size() == 1 || !check.hasRunOnce());
        return new RunTimeline(
                        List.of(check),
                        RunTimeline.pushHistoryOf(check),
                        expected.flatMap(this::toExpectation),
                        evaluation.clock().read())
                .buildForCheck();
    }

    private Job.OverdueChecks summarizeOverdueChecks() {
        // If a job has only one check, the check need not be listed.
        Predicate<ExpectedRun> isOneOfSeveral =
                each -> each.isPerCheck() && evaluation.checks().size() > 1;
        List<Job.OverdueCheck> overdue = evaluation.missedRuns().stream()
                .filter(isOneOfSeveral)
                .map(each -> new Job.OverdueCheck(
                        each.latestCheck().check().key().labels(),
                        each.latestCheck().lastRunNanos()))
                .sorted(Comparator.comparingLong(Job.OverdueCheck::lastRunNanos).thenComparing(Job.OverdueCheck::key))
                .toList();
        int evaluatedCount =
                evaluation.expectedRuns().stream().noneMatch(isOneOfSeveral) ? 0 : evaluation.expectedCheckCount();
        return new Job.OverdueChecks(
                overdue.isEmpty()
                        ? 0
                        : overdue.size() + evaluation.snapshot().omitted().missed(),
                evaluatedCount,
                overdue.stream().limit(LISTED_MAX).toList());
    }

    private Optional<FailureCause> findLastFailureOutput() {
        return evaluation.checks().stream()
                .flatMap(check -> ActiveFailures.findLastOutput(check).stream())
                .reduce(FailureCause::mostRecent);
    }

    /** Returns the latest warning of each kind. An invalid schedule is already among the invalid settings. */
    private List<Job.TimedWarning> collectLatestWarnings() {
        Map<Warning.Kind, Job.TimedWarning> latest = new EnumMap<>(Warning.Kind.class);
        evaluation.snapshot().checks().stream()
                .flatMap(check -> check.groups().stream())
                .filter(each -> !each.group().runs().warnings().isEmpty() && !each.isDeleted())
                .map(GroupRuns::group)
                .flatMap(group -> group.runs().warnings().stream()
                        .filter(each -> !each.isStale(group.pushTimeNanos())
                                && each.warning().kind() != Warning.Kind.SCHEDULE)
                        .map(each -> new Job.TimedWarning(
                                evaluation.snapshot().redactor().redact(group.key(), each.warning()),
                                each.timeNanos())))
                .forEach(each -> latest.merge(
                        each.warning().kind(),
                        each,
                        BinaryOperator.maxBy(Comparator.comparingLong(Job.TimedWarning::timeNanos))));
        return List.copyOf(latest.values());
    }
}
