package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.checks.AlertLabels;
import dev.quorumgate.gateway.checks.ResultWords;
import dev.quorumgate.gateway.jobs.groups.RunResult;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.JobSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the labels that seem to change from run to run, so that they belong in {@code run_labels}. This is only advice,
 * and changes no state: the same history can mean that a host has stopped for good.
 */
final class ChangingLabels {
    private static final int COMPARED_MAX = 20;
    private static final int COUNTED_MAX = 1000;
    private static final int ENVIRONMENTS_MAX = 5;

    private static final Pattern RUN_LABEL =
            Pattern.compile("id|uuid|attempt|try|retry|(run|build|exec|execution|invocation|workflow)(_?(id|name))?");

    private static final Pattern STATE_LABEL = Pattern.compile("(\\w+_)?(state|status|phase|result|outcome|event)");

    /** Finds a UUID, a hash or a time with its minutes. */
    private static final Pattern RUN_ID =
            Pattern.compile("\\p{XDigit}{8}-\\p{XDigit}{4}-|\\p{XDigit}{32}|\\dT\\d\\d:?\\d\\d");

    // Merging the values of these labels would let one owner or environment hide another.
    private static final Set<String> OWNER_LABELS = Set.of(AlertLabels.TEAM, "project");
    private static final Set<String> ENVIRONMENT_LABELS =
            Set.of("stage", "env", "environment", "deployment_environment", "deployment_environment_name");

    private final JobEvaluation evaluation;

    /** The checks that ran last. Comparing with all checks would take too long for each alert of a scrape. */
    private final List<CheckRuns> recent;

    ChangingLabels(JobEvaluation evaluation) {
        this.evaluation = evaluation;
        this.recent = evaluation.openFirst(COMPARED_MAX, evaluation.summaries().stream(), CheckSummary.LATEST_RUN);
    }

    /** Returns the run labels that would end a problem, or an empty list. */
    List<String> findFor(AlertProblems.Problem problem) {
        CheckRuns check = evaluation.open(problem.subject());
        boolean isOwn = problem.kind() == AlertProblems.Kind.FAILURE
                || (problem.kind() == AlertProblems.Kind.MISSED_RUN
                        && evaluation.isExpectedSeparately(problem.subject()));
        if (!isOwn || JobAdvisor.hasIdAsLabelName(check)) {
            return List.of();
        }
        if (hasFailedOnFormerHost(check)) {
            return withRunLabelsOf(check, Stream.of(JobSettings.HOST));
        }
        List<String> names = problem.checks().size() > 1 ? findAmong(problem.checks(), check) : List.of();
        return names.isEmpty() ? findForSuccessor(check, problem.checks().size() == 1) : names;
    }

    /**
     * Returns the labels that vary among checks that ran only once. If each run has several checks, a label whose
     * values return in later runs names its hosts, and must stay.
     */
    private List<String> findAmong(List<CheckSummary> all, CheckRuns example) {
        List<CheckSummary> checks = JobEvaluation.first(COUNTED_MAX, all.stream(), CheckSummary.LATEST_RUN);
        long window = Math.max(1, example.runWindowNanos());
        long span = checks.get(0).lastRunNanos() - checks.get(checks.size() - 1).lastRunNanos();
        if (span < window) {
            return List.of(); // they took part in the same run, as hosts do
        }
        boolean hasHosts = checks.size() > 1.5 * (1 + Math.round(span / (2.0 * window)));
        Map<String, Map<String, LongSummaryStatistics>> timesByValue = new TreeMap<>();
        for (CheckSummary check : checks) {
            evaluation
                    .keyOf(check)
                    .labels()
                    .forEach(label -> timesByValue
                            .computeIfAbsent(label.name(), any -> new HashMap<>())
                            .computeIfAbsent(label.value(), any -> new LongSummaryStatistics())
                            .accept(check.lastRunNanos()));
        }
        timesByValue.entrySet().removeIf(label -> {
            Collection<LongSummaryStatistics> times = label.getValue().values();
            return times.size() < 2
                    || 2
                                    * times.stream()
                                            .mapToLong(LongSummaryStatistics::getCount)
                                            .sum()
                            <= checks.size()
                    || (hasHosts && times.stream().anyMatch(each -> each.getMax() - each.getMin() >= 3 * window / 2))
                    || OWNER_LABELS.contains(label.getKey())
                    // Many values of an environment label are previews.
                    || (ENVIRONMENT_LABELS.contains(label.getKey()) && times.size() <= ENVIRONMENTS_MAX);
        });
        return timesByValue.isEmpty() ? List.of() : withRunLabelsOf(example, timesByValue.keySet().stream());
    }

    /**
     * Returns the run labels that would merge a check with the most similar one that has run since.
     *
     * @param mayNameHosts false if only labels whose values show that they name no host will do
     */
    private List<String> findForSuccessor(CheckRuns check, boolean mayNameHosts) {
        long since = check.check().latestGroup().lastActivityNanos();
        return recent.stream()
                .filter(other -> other.lastRunNanos() > since && other.failure().isEmpty())
                .min(Comparator.comparingInt(
                        other -> differingLabels(check, other).size()))
                .filter(other -> differsOnlyInRunOrState(check, other)
                        || (mayNameHosts && isSafeToMerge(check, differingLabels(check, other))))
                .map(other -> differingLabels(check, other))
                .orElse(List.of());
    }

    /** Returns whether two checks differ like a run and its rerun, or like the states of one run. Ignores timing. */
    private static boolean differsOnlyInRunOrState(CheckRuns check, CheckRuns other) {
        Map<String, String> own = check.check().key().labels().asMap();
        Map<String, String> others = other.check().key().labels().asMap();
        boolean isRerun = check.hasRunOnce() && other.hasRunOnce();
        return own.keySet().equals(others.keySet())
                && own.keySet().stream().allMatch(name -> {
                    List<String> values = List.of(own.getOrDefault(name, ""), others.getOrDefault(name, ""));
                    return values.get(0).equals(values.get(1))
                            || (STATE_LABEL.matcher(name).matches()
                                    && values.stream()
                                            .allMatch(value ->
                                                    ResultWords.parse(value).isPresent()))
                            || (isRerun
                                    && !OWNER_LABELS.contains(name)
                                    && (RUN_LABEL.matcher(name).matches()
                                            || values.stream().allMatch(RUN_ID.asPredicate())));
                });
    }

    /** Returns whether the check fails on an OTLP host that ran once, although a later run has succeeded. */
    private boolean hasFailedOnFormerHost(CheckRuns check) {
        Optional<String> host = check.failure()
                .filter(failure -> failure.source() == RunResult.Source.PROCESS)
                .map(failure -> failure.cause().host());
        if (host.isEmpty()) {
            return false;
        }
        List<RunResult> processes = check.results().stream()
                .filter(each -> each.source() == RunResult.Source.PROCESS)
                .toList();
        List<RunResult> onHost = processes.stream()
                .filter(each -> each.host().equals(host.get()))
                .toList();
        return onHost.stream().map(RunResult::timeNanos).distinct().count() == 1
                && processes.stream()
                        .anyMatch(each -> !each.isFailure()
                                && each.startOrEndNanos() - onHost.get(0).timeNanos() >= check.runWindowNanos());
    }

    /**
     * Returns false if the checks to merge have run concurrently or are separate CronJobs, because merging would then
     * hide a dead check. A single old run, such as a manual one, may overlap with the others.
     */
    private boolean isSafeToMerge(CheckRuns check, List<String> names) {
        List<Label> match = CheckKey.withoutLabels(check.check().key().labels(), names)
                .labels()
                .labels();
        List<CheckRuns> merged = new ArrayList<>(recent);
        merged.removeIf(each ->
                each.equals(check) || !each.check().key().labels().labels().containsAll(match));
        long laterRun = check.check().latestGroup().lastActivityNanos() + check.runWindowNanos();
        if (!check.hasRunOnce() || merged.stream().noneMatch(each -> each.lastRunNanos() >= laterRun)) {
            merged.add(check);
        }
        List<CheckRuns> recurring = merged.stream()
                .filter(each -> each.equals(check) || !each.hasRunOnce())
                .toList();
        long podNames = merged.stream()
                .flatMap(each -> each.check().key().labels().labels().stream())
                .map(Label::value)
                .filter(value -> value.contains("-*"))
                .distinct()
                .count();
        return names.stream().noneMatch(name -> OWNER_LABELS.contains(name) || ENVIRONMENT_LABELS.contains(name))
                && podNames < 2
                && recurring.stream()
                        .allMatch(each -> each.policy()
                                .scheduleKey()
                                .equals(check.policy().scheduleKey()))
                && recurring.stream().noneMatch(each -> merged.stream().anyMatch(each::mayHaveRunConcurrently));
    }

    private static List<String> differingLabels(CheckRuns check, CheckRuns other) {
        List<Label> shared = check.check().stableLabels();
        shared.retainAll(other.check().stableLabels());
        return withRunLabelsOf(
                check,
                Stream.of(check, other)
                        .flatMap(each -> each.check().latestGroup().key().labels().stream())
                        .filter(label -> !shared.contains(label))
                        .map(Label::name));
    }

    /** Adds the labels that already name the check's runs, because a new {@code run_labels} list replaces them. */
    private static List<String> withRunLabelsOf(CheckRuns check, Stream<String> names) {
        List<Label> stable = check.check().stableLabels();
        return Stream.concat(
                        names,
                        check.check().latestGroup().key().labels().stream()
                                .filter(label -> !stable.contains(label))
                                .map(Label::name))
                .filter(NameRules.LEGACY::isValidLabelName)
                .distinct()
                .sorted()
                .toList();
    }
}
