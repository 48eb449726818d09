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
    private static final List<IntFunction<String>> SPELLINGS = RandomHistory.SPELLINGS;

    @Test
    void renamingLabelValuesChangesNoStateWithRunLabels() {
        for (int seed = 0; seed < 60; seed++) {
            List<Object> plain = states(seed, 0, /* setsRunLabels= */ true);
            for (int spelling = 1; spelling < SPELLINGS.size(); spelling++) {
                assertThat(states(seed, spelling, /* setsRunLabels= */ true))
                        .as(
                                "seed %d with values like %s",
                                seed, SPELLINGS.get(spelling).apply(0))
                        .isEqualTo(plain);
            }
        }
    }

    @Test
    void renamingLabelValuesCanChangeAStateWithoutRunLabels() {
        assertThat(IntStream.range(0, 10))
                .anyMatch(seed -> !states(seed, 0, /* setsRunLabels= */ false)
                        .equals(states(seed, 3, /* setsRunLabels= */ false)));
    }

    /**
     * Compares with a golden file that holds the output of {@link #summary} at revision 98b25ce8. Do not regenerate the
     * file with a later revision.
     */
    @Test
    void automaticGroupingGivesTheRecordedStatesAndAlerts() throws IOException {
        assertThat(IntStream.range(0, 128).mapToObj(GroupingContractTest::summary))
                .containsExactlyElementsOf(Files.readAllLines(Path.of("src/test/resources/automatic-grouping.txt")));
    }

    private static List<Object> states(int seed, int spelling, boolean setsRunLabels) {
        List<Object> states = new ArrayList<>();
        new RandomHistory(seed, SPELLINGS.get(spelling), SPELLINGS.get(spelling), setsRunLabels).play(10, judge -> {
            JobEvaluation verdict = judge.verdict(RandomHistory.JOB);
            states.add(verdict.checks().stream()
                    .map(check -> check.check().latest().latestNanos() + " " + verdict.stateOf(check))
                    .sorted()
                    .toList());
            states.add(JobProblems.of(judge).alerts().stream()
                    .map(alert -> alert.cause() + " " + alert.since())
                    .sorted()
                    .toList());
        });
        return states;
    }

    /** Returns the seed, the job's state after each night, and a hash of all alerts. */
    static String summary(int seed) {
        StringBuilder states = new StringBuilder();
        StringBuilder alerts = new StringBuilder();
        int count = SPELLINGS.size();
        new RandomHistory(
                        seed,
                        SPELLINGS.get(seed / count % count),
                        SPELLINGS.get(seed % count),
                        /* setsRunLabels= */ false)
                .play(30, judge -> {
                    JobList list = JobList.of(judge, any -> true);
                    states.append(
                            list.count(Job.State.FAILING) > 0
                                    ? 'X'
                                    : list.count(Job.State.OVERDUE) > 0
                                            ? '_'
                                            : list.count(Job.State.OK) > 0 ? '.' : '?');
                    JobProblems.of(judge)
                            .alerts()
                            .forEach(alert ->
                                    alerts.append(List.of(alert.id(), alert.labels(), alert.cause(), alert.since())));
                });
        return seed + " " + states + " " + Integer.toHexString(alerts.toString().hashCode());
    }
}
