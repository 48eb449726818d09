package dev.quorumgate.clustertests.promises;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;

/**
 * Runs the same action sequences on an older build and the current build, and collects the incompatibilities. Each
 * sequence starts without groups or rules, and stops as soon as the builds' data differs, so that one difference does
 * not cause others.
 */
final class BuildComparison {
    private final Installation older;
    private final Installation current;
    private final Set<String> olderMetrics = new HashSet<>();
    private final List<String> incompatibilities = new ArrayList<>();
    private final Map<ActionKind, Integer> acceptedCounts = new EnumMap<>(ActionKind.class);

    BuildComparison(Installation older, Installation current) {
        this.older = older;
        this.current = current;
    }

    /** Runs the actions on both builds until the builds diverge, and returns the results of the executed actions. */
    List<ComparisonStep> runSequence(List<Action> actions) throws Exception {
        older.clearGroupsAndRules();
        current.clearGroupsAndRules();
        List<ComparisonStep> steps = new ArrayList<>();
        for (Action action : actions) {
            ComparisonStep step = applyToBothBuilds(action, steps.stream().allMatch(ComparisonStep::hasComparableRuns));
            checkCompatibility(step, steps);
            steps.add(step);
            if (!step.hasSameStatusAndSeries()) {
                break;
            }
        }
        return steps;
    }

    private ComparisonStep applyToBothBuilds(Action action, boolean hadComparableRuns) {
        try {
            long startSecond = Instant.now().getEpochSecond();
            FutureTask<Outcome> pending = new FutureTask<>(() -> action.applyTo(current));
            new Thread(pending, "current build").start();
            Outcome olderOutcome = action.applyTo(older);
            Set<String> olderSeries = PushedSeries.scrape(older);
            olderSeries.forEach(line -> olderMetrics.add(metricNameOf(line)));
            Outcome currentOutcome = pending.get();
            boolean hasComparableRuns = hadComparableRuns
                    && (!action.kind().reportsRun() || Instant.now().getEpochSecond() == startSecond);
            Set<String> currentSeries = PushedSeries.scrape(current);
            // A newer build may add built-in gauges to a group.
            currentSeries.removeIf(
                    line -> line.startsWith("quorumgate_") && !olderMetrics.contains(metricNameOf(line)));
            return new ComparisonStep(
                    action, olderOutcome, currentOutcome, olderSeries, currentSeries, hasComparableRuns);
        } catch (Exception e) {
            throw new IllegalStateException("cannot compare " + action, e);
        }
    }

    private static String metricNameOf(String line) {
        return line.split("[{ ]", 2)[0];
    }

    private void checkCompatibility(ComparisonStep step, List<ComparisonStep> previousSteps) {
        if (step.breaksCompatibility() && !IntendedChange.explains(step)) {
            incompatibilities.add(step
                    + previousSteps.stream()
                            .map(each -> "\n  after " + each.action())
                            .collect(Collectors.joining()));
        } else if (step.older().isAccepted() && !step.breaksCompatibility()) {
            acceptedCounts.merge(step.action().kind(), 1, Integer::sum);
        }
    }

    List<String> incompatibilities() {
        return incompatibilities;
    }

    /** Returns, by action kind, how many actions both builds accepted with compatible results. */
    Map<ActionKind, Integer> acceptedCounts() {
        return acceptedCounts;
    }
}
