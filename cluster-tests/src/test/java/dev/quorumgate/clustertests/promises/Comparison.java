package dev.quorumgate.clustertests.promises;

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
final class Comparison {
    private final String revision;
    private final Installation older;
    private final Installation current;
    private final Set<String> olderMetrics = new HashSet<>();
    private final List<String> breaks = new ArrayList<>();
    private final Map<Kind, Integer> taken = new EnumMap<>(Kind.class);
    private final Map<Correction, Integer> corrected = new EnumMap<>(Correction.class);

    Comparison(String revision, Installation older, Installation current) {
        this.revision = revision;
        this.older = older;
        this.current = current;
    }

    /** Runs the actions on both builds until the builds diverge, and returns the results of the executed actions. */
    List<Step> play(List<Action> episode) throws Exception {
        older.empty();
        current.empty();
        List<Step> steps = new ArrayList<>();
        for (Action action : episode) {
            Step step = apply(action);
            judge(step, steps);
            steps.add(step);
            if (!step.leavesBothAlike()) {
                break;
            }
        }
        return steps;
    }

    private Step apply(Action action) {
        try {
            FutureTask<Outcome> pending = new FutureTask<>(() -> action.applyTo(current));
            new Thread(pending, "current build").start();
            Outcome ofOlder = action.applyTo(older);
            Set<String> olderSeries = PushedSeries.of(older);
            olderSeries.forEach(line -> olderMetrics.add(metricOf(line)));
            Outcome ofCurrent = pending.get();
            Set<String> currentSeries = PushedSeries.of(current);
            // A newer build may add built-in gauges to a group.
            currentSeries.removeIf(line -> line.startsWith("quorumgate_") && !olderMetrics.contains(metricOf(line)));
            return new Step(action, ofOlder, ofCurrent, olderSeries, currentSeries);
        } catch (Exception e) {
            throw new IllegalStateException("cannot compare " + action, e);
        }
    }

    private static String metricOf(String line) {
        return line.split("[{ ]", 2)[0];
    }

    private void judge(Step step, List<Step> before) {
        if (step.breaksPromise()) {
            Correction.of(revision).stream()
                    .filter(correction -> correction.explains(step, before))
                    .findFirst()
                    .ifPresentOrElse(
                            correction -> corrected.merge(correction, 1, Integer::sum),
                            () -> breaks.add(step
                                    + before.stream()
                                            .map(each -> "\n  after " + each.action())
                                            .collect(Collectors.joining())));
        } else if (step.older().isTaken()) {
            taken.merge(step.action().kind(), 1, Integer::sum);
        }
    }

    List<String> breaks() {
        return breaks;
    }

    /** Returns, by action kind, how many actions both builds accepted with compatible results. */
    Map<Kind, Integer> taken() {
        return taken;
    }

    Map<Correction, Integer> corrected() {
        return corrected;
    }
}
