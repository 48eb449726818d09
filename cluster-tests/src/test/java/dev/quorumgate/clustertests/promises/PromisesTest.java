package dev.quorumgate.clustertests.promises;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.OlderBuild;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: this build is backward compatible with the previous release. It accepts every request that the release
 * accepted, stores the same series, and removes no JSON field, command, flag or metric. {@link IntendedChange} lists
 * the exceptions.
 *
 * <p>Method: a node of each build receives the same random actions. {@code -Dpromises.seed=7} selects a different seed.
 */
@ClusterTest
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES) // the first run builds the previous release
class PromisesTest {
    private static final long SEED = Long.parseLong(System.getProperty("promises.seed", "1"));
    private static final int ACCEPTED_MIN = 50;
    private static final int REPORTED_FAILURES_MAX = 10;

    private final SoftAssertions softly = new SoftAssertions();

    @Test
    void apiAndCliStayCompatibleWithPreviousRelease(TestRun run) throws Exception {
        OlderBuild build = OlderBuild.previousRelease();
        Installation older = Installation.start(run, "older", build, build.classPath());
        Installation current = Installation.start(run, "current", Program.QUORUMGATE, Build.nodeClassPath());
        BuildComparison comparison = new BuildComparison(older, current);
        String title = OlderBuild.PREVIOUS_RELEASE + " with -Dpromises.seed=" + SEED;

        try {
            comparison.runSequence(NodeWideActions.failingActions());
            softly.assertThat(comparison.runSequence(NodeWideActions.successfulActions()).stream()
                            .filter(step -> step.older().isAccepted())
                            .count())
                    .as("taken actions of the tour")
                    .isEqualTo(NodeWideActions.successfulActions().size());
            checkNoNamesRemoved(
                    PublicApiNames.listMetricNames(older),
                    PublicApiNames.listMetricNames(current),
                    "quorumgate_build_info gauge",
                    "quorumgate_build_info{version}");
            for (Supplier<List<Action>> sequence : new ActionSequences(SEED).generateAll()) {
                comparison.runSequence(sequence.get());
            }
        } catch (IOException | IllegalStateException e) {
            throw new AssertionError(title + ": " + e.getMessage(), e);
        }
        checkNoNamesRemoved(
                PublicApiNames.listCliNames(older),
                PublicApiNames.listCliNames(current),
                "serve --storage.path",
                "serve QUORUMGATE_STORAGE_PATH",
                "status -o",
                "group delete-series --match");
        checkActionsCompatible(comparison, title, run);
        softly.assertAll();
    }

    /**
     * Checks that the current build has all public names of the older build. The examples verify that the names were
     * really extracted.
     */
    private void checkNoNamesRemoved(Set<String> older, Set<String> current, String... examples) {
        softly.assertThat(older).contains(examples);
        softly.assertThat(ComparisonStep.difference(older, current))
                .as("names that are gone")
                .isEmpty();
    }

    private void checkActionsCompatible(BuildComparison comparison, String title, TestRun run) {
        List<String> incompatibilities = comparison.incompatibilities();
        run.logNote(title + ": taken " + comparison.acceptedCounts());
        incompatibilities.forEach(run::logNote);
        softly.assertThat(incompatibilities.size())
                .as(
                        "broken promises of %s; the notes have all:%n%s%n",
                        title,
                        incompatibilities.stream().limit(REPORTED_FAILURES_MAX).collect(Collectors.joining("\n")))
                .isZero();
        for (ActionKind kind : ActionKind.values()) {
            softly.assertThat(comparison.acceptedCounts().getOrDefault(kind, 0))
                    .as("%s: taken of the kind %s", title, kind)
                    .isGreaterThanOrEqualTo(ACCEPTED_MIN);
        }
    }
}
