package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.checks.AlertLabels;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.JobSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the labels that seem to change from run to run, so that they belong in {@code run_labels}. This is only advice,
 * and changes no state: the same history can mean that a host has stopped for good.
 */
final class ChangingLabels {
    private static final int COMPARED_MAX = 20;
    private static final int ENVIRONMENTS_MAX = 5;

    // Merging the values of these labels would let one owner or environment hide another.
    private static final Set<String> OWNER_LABELS = Set.of(AlertLabels.TEAM, "project");
    private static final Set<String> ENVIRONMENT_LABELS =
            Set.of("stage", "env", "environment", "deployment_environment", "deployment_environment_name");

    private final JobEvaluation evaluation;

    /** The checks that ran last. Comparing with all checks would take too long for each alert of a scrape. */
    private final List<CheckRuns> recent;

    ChangingLabels(JobEvaluation evaluation) {
        this.evaluation = evaluation;
        this.recent = evaluation.checks().stream()
                .sorted(Comparator.comparingLong(check -> -check.lastRunNanos()))
                .limit(COMPARED_MAX)
                .toList();
    }

    static String describe(List<String> names) {
        return String.join(" and ", names) + (names.size() == 1 ? " seems" : " seem")
                + " to change from run to run; if so, set run_labels: " + names;
    }

    /** Returns the labels that distinguish checks that ran only once: those with the most values, if any. */
    static List<String> findAmong(List<CheckRuns> checks) {
        LongSummaryStatistics times =
                checks.stream().mapToLong(CheckRuns::lastRunNanos).summaryStatistics();
        if (times.getMax() - times.getMin() < checks.get(0).runWindowNanos()) {
            return List.of(); // they took part in the same run, as hosts do
        }
        Map<String, Set<String>> values = new TreeMap<>();
        checks.forEach(check -> check.check()
                .stableLabels()
                .forEach(label -> values.computeIfAbsent(label.name(), any -> new HashSet<>())
                        .add(label.value())));
        // Many values of an environment label are previews.
        values.entrySet()
                .removeIf(label -> OWNER_LABELS.contains(label.getKey())
                        || (ENVIRONMENT_LABELS.contains(label.getKey())
                                && label.getValue().size() <= ENVIRONMENTS_MAX));
        int most = values.values().stream().mapToInt(Set::size).max().orElse(0);
        return most < 2
                ? List.of()
                : withRunLabelsOf(
                        checks.get(0),
                        values.entrySet().stream()
                                .filter(label -> label.getValue().size() == most)
                                .map(Map.Entry::getKey));
    }

    /** Returns the run labels that would merge a failing or overdue check with its successors, or an empty list. */
    List<String> findFor(CheckRuns check) {
        if (hasFailedOnFormerHost(check)) {
            return withRunLabelsOf(check, Stream.of(JobSettings.HOST));
        }
        long since = check.check().latestGroup().lastActivityNanos();
        return recent.stream()
                .filter(other -> other.lastRunNanos() > since
                        && evaluation.failureOf(other).isEmpty())
                .map(other -> differingLabels(check, other))
                .min(Comparator.comparingInt(List::size))
                .filter(names -> isSafeToMerge(check, names))
                .orElse(List.of());
    }

    /** Returns whether the check fails on an OTLP host that ran once, although a later run has succeeded. */
    private boolean hasFailedOnFormerHost(CheckRuns check) {
        Optional<String> host = evaluation
                .failureOf(check)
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
