package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.model.Job;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that with {@code run_labels}, the format of label values does not affect job states, and that without
 * {@code run_labels}, the results of automatic grouping never change.
 */
@Tag("slow")
class GroupingContractTest {
    private static final List<IntFunction<String>> VALUE_FORMATS = RandomHistory.VALUE_FORMATS;

    @Test
    void renamingLabelValuesChangesNoStateWithRunLabels() {
        for (int seed = 0; seed < 60; seed++) {
            List<Object> baseline = simulateStates(seed, 0, /* setsRunLabels= */ true);
            for (int valueFormat = 1; valueFormat < VALUE_FORMATS.size(); valueFormat++) {
                assertThat(simulateStates(seed, valueFormat, /* setsRunLabels= */ true))
                        .as(
                                "seed %d with values like %s",
                                seed, VALUE_FORMATS.get(valueFormat).apply(0))
                        .isEqualTo(baseline);
            }
        }
    }

    @Test
    void renamingLabelValuesCanChangeStateWithoutRunLabels() {
        assertThat(IntStream.range(0, 10))
                .anyMatch(seed -> !simulateStates(seed, 0, /* setsRunLabels= */ false)
                        .equals(simulateStates(seed, 3, /* setsRunLabels= */ false)));
    }

    /**
     * Compares with a golden file that holds the output of {@link #summarizeHistory} at revision 98b25ce8. Do not
     * regenerate the file with a later revision.
     */
    @Test
    void automaticGroupingMatchesRecordedStatesAndAlerts() throws IOException {
        assertThat(IntStream.range(0, 128).mapToObj(GroupingContractTest::summarizeHistory))
                .containsExactlyElementsOf(Files.readAllLines(Path.of("src/test/resources/automatic-grouping.txt")));
    }

    private static List<Object> simulateStates(int seed, int valueFormat, boolean setsRunLabels) {
        List<Object> states = new ArrayList<>();
        new RandomHistory(seed, VALUE_FORMATS.get(valueFormat), VALUE_FORMATS.get(valueFormat), setsRunLabels)
                .simulate(10, evaluator -> {
                    JobEvaluation evaluation = evaluator.evaluate(RandomHistory.JOB);
                    states.add(evaluation.checks().stream()
                            .map(check ->
                                    check.check().latestGroup().lastActivityNanos() + " " + evaluation.stateOf(check))
                            .sorted()
                            .toList());
                    states.add(JobProblems.of(evaluator).alerts().stream()
                            .map(alert -> alert.cause() + " " + alert.since())
                            .sorted()
                            .toList());
                });
        return states;
    }

    /** Returns the seed, the job's state after each night, and a hash of all alerts. */
    static String summarizeHistory(int seed) {
        StringBuilder states = new StringBuilder();
        StringBuilder alerts = new StringBuilder();
        int count = VALUE_FORMATS.size();
        new RandomHistory(
                        seed,
                        VALUE_FORMATS.get(seed / count % count),
                        VALUE_FORMATS.get(seed % count),
                        /* setsRunLabels= */ false)
                .simulate(30, evaluator -> {
                    JobList list = JobList.of(evaluator, any -> true);
                    states.append(
                            list.count(Job.State.FAILING) > 0
                                    ? 'X'
                                    : list.count(Job.State.OVERDUE) > 0
                                            ? '_'
                                            : list.count(Job.State.OK) > 0 ? '.' : '?');
                    JobProblems.of(evaluator)
                            .alerts()
                            .forEach(alert ->
                                    alerts.append(List.of(alert.id(), alert.labels(), alert.cause(), alert.since())));
                });
        return seed + " " + states + " " + Integer.toHexString(alerts.toString().hashCode());
    }
}
