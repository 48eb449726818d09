package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.runs.RunHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
 * @param seesAll true if the client may see all the job's groups. Otherwise the job's push history is not used, because
 *     runs of hidden groups would look successful
 */
record JobDescriber(JobEvaluation verdict, List<GroupRuns> trashed, boolean seesAll, Predicate<GroupingKey> maySee) {
    private static final int NAMED_MAX = 20;
    static final int CHECKS_MAX = 100;
    private static final int REPORTS_MAX = 100;
    private static final int OLDER_GROUPS_MAX = 500;

    /**
     * Builds the description of the job.
     *
     * @param wanted selects the checks to include, by list position and check key
     */
    Job job(BiPredicate<Integer, GroupingKey> wanted) {
        JobSnapshot facts = verdict.facts();
        List<CheckRuns> checks = worstFirst();
        Job.State state = verdict.state();
        Optional<Job.Expectation> next = verdict.next().flatMap(this::shown);
        List<PastRun> runs = runs(withTrashed(checksForHistory()), next);
        List<Job.CheckState> described = IntStream.range(0, checks.size())
                .filter(i -> wanted.test(i, checks.get(i).check().key().labels()))
                .mapToObj(checks::get)
                .map(check -> describe(check, verdict.checks().size() == 1 ? runs : runsOf(check)))
                .toList();
        Optional<FailureCause> failure = verdict.latestFailure();
        Optional<CheckRuns> decisive =
                checks.stream().filter(check -> verdict.stateOf(check) == state).findFirst();
        return new Job(
                facts.name(),
                state,
                facts.counts().stored(),
                (int) checks.stream()
                        .filter(check -> verdict.failureOf(check).isPresent())
                        .count(),
                verdict.lastRunNanos(seesAll),
                decisive.flatMap(check -> lastSuccessOfJob(check, runs)),
                next,
                silent(),
                failure,
                failure.filter(fault -> !fault.output().isEmpty()).or(this::lastOutput),
                checks.stream().flatMap(check -> check.runningSince().stream()).min(Comparator.naturalOrder()),
                runs,
                described.isEmpty() ? List.of() : reports(withTrashed(verdict.checks())),
                warnings(),
                checks.stream()
                        .flatMap(check -> verdict.flakinessOf(check).stream())
                        .limit(NAMED_MAX)
                        .toList(),
                checks.stream()
                        .flatMap(check -> stated(check).stream())
                        .max(Comparator.comparingLong(Job.Description::sinceNanos)),
                decisive.map(new StateExplanations(verdict)::of).orElse(""),
                described.isEmpty() ? List.of() : GroupingHints.of(verdict),
                checks.size() + facts.counts().omitted(),
                described);
    }

    private List<CheckRuns> worstFirst() {
        Map<CheckRuns, Integer> ranks = new LinkedHashMap<>();
        verdict.checks().stream()
                .filter(check -> check.check().exists())
                .forEach(check -> ranks.put(
                        check,
                        2 * verdict.stateOf(check).rank() - (new StateExplanations(verdict).isSilent(check) ? 1 : 0)));
        return ranks.entrySet().stream()
                .sorted(Map.Entry.<CheckRuns, Integer>comparingByValue()
                        .thenComparingLong(
                                each -> -each.getKey().check().latest().latestNanos()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private Job.CheckState describe(CheckRuns check, List<PastRun> runs) {
        StateExplanations words = new StateExplanations(verdict);
        return new Job.CheckState(
                check.check().key().labels(),
                check.check().latest().key(),
                verdict.stateOf(check),
                words.of(check),
                seesAll || !check.check().has(GroupRuns.Presence.AWAITED) ? check.lastRunNanos() : 0,
                lastSuccess(check, () -> runs),
                verdict.expectationOf(check).or(() -> ofItsPlan(check)).flatMap(this::shown),
                verdict.failureOf(check).map(ActiveFailures.Failure::fault),
                verdict.flakinessOf(check),
                words.isSilent(check),
                check.runningSince(),
                runs,
                reports(List.of(check)),
                stated(check),
                words.adviceFor(check));
    }

    /**
     * Returns the last success of the check that determines the job's state. For a one-off, falls back to the job's
     * runs, because earlier runs belong to other checks.
     */
    private Optional<Instant> lastSuccessOfJob(CheckRuns decisive, List<PastRun> runs) {
        boolean isOnlyCheck = verdict.checks().size() == 1;
        boolean hasPredecessors = isOnlyCheck ? decisive.check().has(GroupRuns.Presence.AWAITED) : decisive.isOneOff();
        return lastSuccess(decisive, () -> isOnlyCheck ? runs : runsOf(decisive))
                .or(() -> hasPredecessors ? LastSuccessFinder.lastAmong(runs) : Optional.empty());
    }

    private Optional<Instant> lastSuccess(CheckRuns check, Supplier<List<PastRun>> runs) {
        if (check.check().latest().presence() == GroupRuns.Presence.AWAITED) {
            return Optional.empty();
        }
        boolean hasJobHistory = seesAll && verdict.checks().size() == 1;
        return LastSuccessFinder.lastOf(
                check, () -> hasJobHistory || RunTimeline.historyOf(check).isPresent() ? runs.get() : List.of());
    }

    /** Returns the next expected run for a check whose schedule is satisfied by other checks. */
    private Optional<ExpectedRun> ofItsPlan(CheckRuns check) {
        return verdict.expectations().stream()
                .limit(CHECKS_MAX)
                .filter(each -> !check.policy().isLearned()
                        && each.latest().policy().plan().equals(check.policy().plan()))
                .max(Comparator.comparingLong(each -> each.due().overdue()));
    }

    private Optional<Job.Description> stated(CheckRuns check) {
        return check.check().stated().filter(known -> maySee.test(known.key()));
    }

    private Optional<Job.Expectation> shown(ExpectedRun expected) {
        JobPolicy policy = expected.latest().policy();
        return expected.schedule()
                .get()
                .map(schedule -> new Job.Expectation(
                        schedule,
                        expected.due(),
                        policy.grace(),
                        expected.since(),
                        policy.origin(),
                        policy.plan().rule(),
                        policy.graceOrigin(),
                        verdict.isExplained(expected)));
    }

    /**
     * Returns the checks whose results make up the job's timeline. Hundreds of checks with one group per run would only
     * duplicate each other's successes, so beyond a budget, a check with several groups is included only if it has
     * failed.
     */
    private List<CheckRuns> checksForHistory() {
        List<CheckRuns> latestFirst = new ArrayList<>(verdict.checks());
        latestFirst.sort(Comparator.comparingLong(check -> -check.lastRunNanos()));
        Set<CheckRuns> excess = new HashSet<>();
        int olderGroups = 0;
        for (CheckRuns check : latestFirst) {
            if (olderGroups >= OLDER_GROUPS_MAX && check.check().groups().size() > 1) {
                excess.add(check);
            }
            olderGroups += check.check().groups().size() - 1;
        }
        List<CheckRuns> checks = new ArrayList<>(verdict.checks());
        checks.removeIf(check -> excess.contains(check) && check.isCalm());
        checks.replaceAll(check -> excess.contains(check) ? check.abridged() : check);
        return checks;
    }

    private List<CheckRuns> withTrashed(List<CheckRuns> checks) {
        List<CheckRuns> all = new ArrayList<>(checks);
        trashed.forEach(each -> all.add(new CheckRuns(
                new Check(new CheckKey(each.key()), each.facts().policy(), Optional.empty(), List.of(each)),
                verdict.facts(),
                verdict.now())));
        return all;
    }

    /**
     * Returns the latest per-group results, plus the latest failures even if many successes are newer. A successful
     * push is omitted if its group also sends pings, which report the same run.
     */
    private static List<PastRun> reports(List<CheckRuns> checks) {
        TopK<RunResult> latest = new TopK<>(RunResult.OLDEST_FIRST.reversed(), REPORTS_MAX);
        TopK<RunResult> failures = new TopK<>(RunResult.OLDEST_FIRST.reversed(), NAMED_MAX);
        for (CheckRuns check : checks) {
            Set<GroupingKey> pinging = new HashSet<>();
            check.reports().stream()
                    .filter(each -> each.source() == RunResult.Source.PING)
                    .forEach(each -> pinging.add(each.key()));
            check.reports().stream()
                    .filter(each -> each.isFailure()
                            || (pinging.contains(each.key())
                                    ? each.source() == RunResult.Source.PING
                                    : each.source().hasRuns()))
                    .forEach(latest::offer);
            check.reports().stream().filter(RunResult::isFailure).forEach(failures::offer);
        }
        List<RunResult> listed = latest.sorted();
        return Stream.concat(listed.stream(), failures.sorted().stream().filter(each -> !listed.contains(each)))
                .map(List::of)
                .map(RunTimeline::runOf)
                .toList();
    }

    private List<PastRun> runs(List<CheckRuns> all, Optional<Job.Expectation> next) {
        boolean hasSeveral = verdict.expectations().size() > 1;
        List<PastRun> runs = new RunTimeline(all, verdict.facts().history().filter(any -> seesAll), next, verdict.now())
                .ofJob(hasSeveral);
        return hasSeveral ? MissedRuns.mark(runs, verdict) : runs;
    }

    /**
     * Builds the run timeline of a single check. A one-off that shares its schedule with other checks shows no missed
     * runs.
     */
    private List<PastRun> runsOf(CheckRuns check) {
        Optional<ExpectedRun> expected = verdict.expectationOf(check)
                .filter(known -> known.checks().size() == 1 || !check.isOneOff())
                .flatMap(known -> known.checks().size() > 1 && check.policy().isShared()
                        ? ExpectedRun.stated(List.of(check), true)
                        : Optional.of(known));
        return new RunTimeline(
                        List.of(check), RunTimeline.historyOf(check), expected.flatMap(this::shown), verdict.now())
                .ofCheck();
    }

    private Job.SilentGroups silent() {
        // If a job has only one check, the check need not be listed.
        Predicate<ExpectedRun> isOneOfSeveral = each -> each.isOwn()
                && (verdict.checks().size() > 1 || each.latest().policy().eachGroup());
        List<Job.Silent> all = verdict.missing().stream()
                .filter(isOneOfSeveral)
                .map(each -> new Job.Silent(
                        each.latest().check().key().labels(), each.latest().lastRunNanos()))
                .sorted(Comparator.comparingLong(Job.Silent::lastRunNanos).thenComparing(Job.Silent::key))
                .toList();
        RelevantGroupSelector.Counts counts = verdict.facts().counts();
        int judged = verdict.expectations().stream().noneMatch(isOneOfSeveral) ? 0 : verdict.expectedCount();
        return new Job.SilentGroups(
                all.isEmpty() ? 0 : all.size() + counts.omittedSilent(),
                judged,
                all.stream().limit(NAMED_MAX).toList());
    }

    private Optional<FailureCause> lastOutput() {
        return verdict.checks().stream()
                .filter(check -> !check.isCalm())
                .flatMap(check -> check.abridged().reports().stream())
                .filter(RunResult::counts)
                .flatMap(report -> Stream.ofNullable(report.fault()))
                .filter(fault -> !fault.output().isEmpty() && fault.cause() == FailureCause.Cause.EXIT_CODE)
                .reduce(FailureCause::later);
    }

    /** Returns the latest warning of each kind. */
    private List<RunHistory.Warned> warnings() {
        Map<Warning.Kind, RunHistory.Warned> latest = new EnumMap<>(Warning.Kind.class);
        verdict.facts().checks().stream()
                .flatMap(check -> check.groups().stream())
                .filter(each ->
                        !each.group().runs().warnings().isEmpty() && each.presence() != GroupRuns.Presence.DELETED)
                .map(GroupRuns::group)
                .flatMap(group -> group.runs().warnings().stream().filter(each -> !each.isOver(group.pushTimeNanos())))
                .forEach(each -> latest.merge(
                        each.warning().kind(),
                        each,
                        BinaryOperator.maxBy(Comparator.comparingLong(RunHistory.Warned::timeNanos))));
        return List.copyOf(latest.values());
    }
}
