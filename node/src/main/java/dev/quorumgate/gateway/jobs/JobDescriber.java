package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.checks.AlertLabels;
import dev.quorumgate.gateway.jobs.groups.Check;
import dev.quorumgate.gateway.jobs.groups.GroupRuns;
import dev.quorumgate.gateway.jobs.groups.JobSnapshot;
import dev.quorumgate.gateway.jobs.groups.RunResult;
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
 */
record JobDescriber(JobEvaluation evaluation, List<GroupRuns> trashed, JobReader reader) {
    private static final int LISTED_MAX = 20;
    static final int CHECKS_MAX = 100;
    private static final int REPORTS_MAX = 100;
    private static final int OLDER_GROUPS_MAX = 500;

    /**
     * Builds the description of the job.
     *
     * @param listedMax the number of checks to offer to the filter, worst first; 1 for a row of the job list
     * @param checkFilter selects the checks to include, by list position and check key
     */
    Job describeJob(int listedMax, BiPredicate<Integer, GroupingKey> checkFilter) {
        JobSnapshot snapshot = evaluation.snapshot();
        List<CheckSummary> listed = JobEvaluation.first(listedMax, listedChecks(), worstFirst());
        List<CheckRuns> selected = IntStream.range(0, listed.size())
                .filter(i -> checkFilter.test(i, evaluation.keyOf(listed.get(i))))
                .mapToObj(i -> evaluation.open(listed.get(i)))
                .toList();
        List<CheckRuns> recent = new RecentChecks(evaluation).open(/* hasRunTable= */ !selected.isEmpty());
        Optional<Job.Expectation> next = evaluation.nextExpectedRun().flatMap(this::toExpectation);
        List<PastRun> runs = buildJobTimeline(recent, next);
        RunLabelAdvice runLabels =
                RunLabelAdvice.of(evaluation, selected.isEmpty() ? List.of() : AlertProblems.of(evaluation));
        Map<CheckRuns, Job.Advice> advice = new JobAdvisor(evaluation, runLabels).advise(selected);
        Optional<FailureCause> failure = evaluation.latestFailure();
        Optional<CheckRuns> worstCheck = findWorstCheck(listed);
        return new Job(
                snapshot.name(),
                reader.findAlertLabelValues(snapshot.name(), AlertLabels.DISPLAY_NAME, 1).stream()
                        .findFirst()
                        .orElse(""),
                evaluation.state(),
                snapshot.storedGroups(),
                (int) troubled(CheckSummary::isFailing).count(),
                evaluation.pausedCount(),
                worstCheck.flatMap(this::visiblePause),
                evaluation.lastRunNanos(canSeeAllGroups()),
                worstCheck.flatMap(check -> findJobLastSuccess(check, runs)),
                next,
                summarizeOverdueChecks(),
                failure,
                failure.filter(cause -> !cause.output().isEmpty()).or(this::findLastFailureOutput),
                evaluation.runningSince(),
                runs,
                selected.isEmpty() ? List.of() : collectRecentResults(withTrashedGroups(recent)),
                collectLatestWarnings(),
                evaluation.openFirst(LISTED_MAX, troubled(CheckSummary::isFlapping), worstFirst()).stream()
                        .flatMap(check -> ActiveFailures.detectFlapping(check).stream())
                        .toList(),
                Stream.concat(worstCheck.stream(), recent.stream().filter(CheckRuns::isListed))
                        .flatMap(check -> visiblePingSettings(check).stream())
                        .max(Comparator.comparingLong(Job.DeclaredSettings::sinceNanos)),
                worstCheck.map(new StateExplanations(evaluation)::explainState).orElse(""),
                selected.isEmpty() ? List.of() : GroupingHints.of(runLabels, recent),
                evaluation.listedCount(),
                selected.isEmpty()
                        ? List.of()
                        : evaluation.commonLabelsOf(
                                CheckSummaries.select(evaluation.summaries(), CheckSummary::isListed)),
                selected.stream()
                        .map(check -> describeCheck(
                                check,
                                snapshot.hasSeveralChecks()
                                        ? buildCheckTimeline(check)
                                        : buildOnlyCheckTimeline(check, runs, next),
                                Optional.ofNullable(advice.get(check))))
                        .toList());
    }

    private Stream<CheckSummary> listedChecks() {
        return evaluation.summaries().stream().filter(CheckSummary::isListed);
    }

    private Stream<CheckSummary> troubled(Predicate<CheckSummary> filter) {
        return evaluation.troubled().stream().filter(filter);
    }

    private Comparator<CheckSummary> worstFirst() {
        return Comparator.<CheckSummary>comparingInt(
                        check -> evaluation.stateOf(check).rank())
                .thenComparing(CheckSummary.LATEST_ACTIVITY);
    }

    /** Returns the check that gives the job its state. A new check may be listed before it. */
    private Optional<CheckRuns> findWorstCheck(List<CheckSummary> listed) {
        Predicate<CheckSummary> isWorst = check -> evaluation.stateOf(check) == evaluation.state();
        return listed.stream()
                .filter(isWorst)
                .findFirst()
                .or(() -> listedChecks().filter(isWorst).min(CheckSummary.LATEST_ACTIVITY))
                .map(evaluation::open);
    }

    private Job.CheckState describeCheck(CheckRuns check, List<PastRun> runs, Optional<Job.Advice> advice) {
        return new Job.CheckState(
                check.check().key().labels(),
                check.check().latestGroup().key(),
                evaluation.stateOf(check),
                new StateExplanations(evaluation).explainState(check),
                canSeeAllGroups() || !check.check().isPlaceholder() ? check.lastRunNanos() : 0,
                findCheckLastSuccess(check, () -> runs),
                evaluation.expectedRunOf(check).flatMap(this::toExpectation),
                check.failure().map(ActiveFailures.Failure::cause),
                ActiveFailures.detectFlapping(check),
                check.startedRuns().runningSince(),
                runs,
                collectRecentResults(List.of(check)),
                visiblePingSettings(check),
                advice,
                visiblePause(check),
                new CheckHistory(check).findUsualDuration(),
                new CheckHistory(check).findFailures(evaluation.groupKeysOf(check), reader.failureHistory()));
    }

    private Optional<Job.ActivePause> visiblePause(CheckRuns check) {
        return check.activePause()
                .map(pause -> new Job.ActivePause(
                        Instant.ofEpochSecond(0, pause.sinceNanos()),
                        Instant.ofEpochSecond(0, pause.untilNanos()),
                        pause.target().isWholeJob(),
                        pause.user(),
                        evaluation
                                .snapshot()
                                .redactor()
                                .redactAddress(check.check().latestGroup().key(), pause.source()),
                        pause.note()));
    }

    /**
     * Returns whether the job's push history may be used. The runs of groups that the client may not see would look
     * successful.
     */
    private boolean canSeeAllGroups() {
        return reader.canSeeAllGroupsOf(evaluation.snapshot().name());
    }

    /**
     * Returns the last success of the check that determines the job's state. For a placeholder, falls back to the
     * job's runs, because their groups are gone.
     */
    private Optional<Instant> findJobLastSuccess(CheckRuns worstCheck, List<PastRun> runs) {
        boolean isOnlyCheck = !evaluation.snapshot().hasSeveralChecks();
        boolean hasPredecessors = isOnlyCheck && worstCheck.check().isPlaceholder();
        return findCheckLastSuccess(worstCheck, () -> isOnlyCheck ? runs : buildCheckTimeline(worstCheck))
                .or(() -> hasPredecessors ? LastSuccessFinder.findInRuns(runs) : Optional.empty());
    }

    private Optional<Instant> findCheckLastSuccess(CheckRuns check, Supplier<List<PastRun>> runs) {
        if (check.check().isPlaceholder()) {
            return Optional.empty();
        }
        boolean hasJobHistory = canSeeAllGroups() && !evaluation.snapshot().hasSeveralChecks();
        return LastSuccessFinder.findForCheck(
                check, () -> hasJobHistory || RunTimeline.pushHistoryOf(check).isPresent() ? runs.get() : List.of());
    }

    private Optional<Job.DeclaredSettings> visiblePingSettings(CheckRuns check) {
        return check.check()
                .pingSettings()
                .filter(settings -> reader.isVisible(settings.key()))
                .map(settings -> new Job.DeclaredSettings(
                        settings.settings(),
                        settings.key(),
                        evaluation.snapshot().redactor().redactAddress(settings.key(), settings.source()),
                        settings.sinceNanos()));
    }

    private Optional<Job.Expectation> toExpectation(ExpectedRun expected) {
        JobPolicy policy = expected.policy();
        return expected.schedule()
                .get()
                .map(schedule -> new Job.Expectation(
                        schedule,
                        expected.due(),
                        policy.grace(),
                        expected.sinceSeconds(),
                        policy.scheduleOrigin(),
                        policy.scheduleKey().ruleNumber(),
                        policy.nameScheduleRule(evaluation.snapshot().rules()),
                        policy.graceOrigin(),
                        expected.isExplainedByFailure()));
    }

    /**
     * Returns the checks whose results make up the job's timeline. Hundreds of checks with one group per run would only
     * duplicate each other's successes, so beyond a budget, a check with several groups is included only if it has
     * failed.
     */
    private static List<CheckRuns> selectTimelineChecks(List<CheckRuns> recent) {
        List<CheckRuns> latestFirst = new ArrayList<>(recent);
        latestFirst.sort(Comparator.comparingLong(check -> -check.lastRunNanos()));
        Set<CheckRuns> excess = new HashSet<>();
        int olderGroups = 0;
        for (CheckRuns check : latestFirst) {
            if (olderGroups >= OLDER_GROUPS_MAX && check.check().groups().size() > 1) {
                excess.add(check);
            }
            olderGroups += check.check().groups().size() - 1;
        }
        List<CheckRuns> checks = new ArrayList<>(recent);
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

    private List<PastRun> buildJobTimeline(List<CheckRuns> recent, Optional<Job.Expectation> next) {
        boolean hasSeveralExpected = evaluation.expectedRunCount() > 1;
        List<PastRun> runs = new RunTimeline(
                        withTrashedGroups(selectTimelineChecks(recent)),
                        evaluation.snapshot().history().filter(any -> canSeeAllGroups()),
                        next,
                        evaluation.clock().read())
                .buildForJob(hasSeveralExpected);
        return hasSeveralExpected ? MissedRuns.markMissed(runs, evaluation, recent) : runs;
    }

    /** Returns the job's runs, without those of the checks that have been retired or deleted. */
    private List<PastRun> buildOnlyCheckTimeline(CheckRuns check, List<PastRun> runs, Optional<Job.Expectation> next) {
        List<GroupRuns> own = trashed.stream()
                .filter(group -> check.check().isPlaceholder()
                        || CheckKey.of(group.key(), check.policy())
                                .equals(check.check().key()))
                .toList();
        return own.size() == trashed.size()
                ? runs
                : new JobDescriber(evaluation, own, reader).buildJobTimeline(List.of(check), next);
    }

    /**
     * Builds the run timeline of a single check. A check that ran once does not miss the runs of a learned interval.
     */
    private List<PastRun> buildCheckTimeline(CheckRuns check) {
        Optional<ExpectedRun> expected =
                evaluation.expectedRunOf(check).filter(run -> !evaluation.isShared(run) || !check.hasRunOnce());
        return new RunTimeline(
                        List.of(check),
                        RunTimeline.pushHistoryOf(check),
                        expected.flatMap(this::toExpectation),
                        evaluation.clock().read())
                .buildForCheck();
    }

    private Job.OverdueChecks summarizeOverdueChecks() {
        // If a job has only one check, the check need not be listed.
        if (!evaluation.snapshot().hasSeveralChecks() || !evaluation.expectsAnyCheckSeparately()) {
            return new Job.OverdueChecks(0, 0, List.of());
        }
        List<CheckSummary> missed = CheckSummaries.select(evaluation.missedChecks(), check -> !check.isPlaceholder());
        return new Job.OverdueChecks(
                missed.size(),
                evaluation.expectedCheckCount(),
                JobEvaluation.first(LISTED_MAX, missed.stream(), CheckSummary.LATEST_RUN.reversed()).stream()
                        .map(check -> new Job.OverdueCheck(evaluation.keyOf(check), check.lastRunNanos()))
                        .toList());
    }

    private Optional<FailureCause> findLastFailureOutput() {
        return troubled(check -> check.trouble().outputNanos() != 0)
                .max(Comparator.comparingLong(check -> check.trouble().outputNanos()))
                .flatMap(check -> ActiveFailures.findLastOutput(evaluation.open(check)));
    }

    /** Returns the latest warning of each kind. An invalid schedule is already among the invalid settings. */
    private List<Job.TimedWarning> collectLatestWarnings() {
        Map<Warning.Kind, Job.TimedWarning> latest = new EnumMap<>(Warning.Kind.class);
        evaluation
                .openFirst(
                        JobChecks.UNCACHED_MAX,
                        evaluation.summaries().stream().filter(CheckSummary::hasWarnings),
                        CheckSummary.LATEST_ACTIVITY)
                .stream()
                .flatMap(check -> check.check().groups().stream())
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
