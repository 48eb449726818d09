package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies that with {@code run_labels}, the format of label values does not affect job states. */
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

    private static List<Object> simulateStates(int seed, int valueFormat, boolean setsRunLabels) {
        List<Object> states = new ArrayList<>();
        new RandomHistory(seed, VALUE_FORMATS.get(valueFormat), VALUE_FORMATS.get(valueFormat), setsRunLabels)
                .simulate(10, evaluator -> {
                    JobEvaluation evaluation = evaluator.evaluate(RandomHistory.JOB, /* hasDetails= */ true);
                    states.add(evaluation.summaries().stream()
                            .map(check -> check.lastActivityNanos() + " " + evaluation.stateOf(check))
                            .sorted()
                            .toList());
                    states.add(JobProblems.of(evaluator).alerts().stream()
                            .map(alert -> alert.cause() + " " + alert.since())
                            .sorted()
                            .toList());
                });
        return states;
    }
}
