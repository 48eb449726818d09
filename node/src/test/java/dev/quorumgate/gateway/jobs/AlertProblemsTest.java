package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.runs.RunHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Verifies which problems of a job send notifications. */
class AlertProblemsTest {
    private final TestReplica replica = new TestReplica();

    @Test
    void newFailuresDisplaceOnlyTheOldest() {
        for (int run = 0; run < 103; run++) {
            replica.advanceTime(Duration.ofHours(1));
            replica.run(failure("r" + (100 + run)));
        }

        assertThat(alertedIds())
                .hasSize(AlertProblems.MAX)
                .startsWith("r202", "r201", "r200")
                .endsWith("r103");
    }

    @Test
    void checkThatKeepsFailingComesBeforeOldFailures() {
        IntStream.range(0, AlertProblems.MAX).forEach(run -> replica.run(failure("old" + run)));
        replica.advanceTime(Duration.ofDays(2));

        for (int run = 0; run <= RunHistory.RUNS_MAX; run++) {
            replica.advanceTime(Duration.ofMinutes(1));
            replica.run(failure("today"));
            assertThat(alertedIds()).startsWith("today");
        }
    }

    @Test
    void fleetThatKeepsFailingKeepsItsAlerts() {
        Random random = new Random(1);
        List<Integer> hosts = new ArrayList<>(IntStream.range(0, 120).boxed().toList());
        Set<Set<String>> alerted = new HashSet<>();
        for (int run = 0; run < RunHistory.RUNS_MAX + 4; run++) {
            Collections.shuffle(hosts, random);
            for (int host : hosts) {
                replica.advanceTime(Duration.ofMillis(100));
                replica.run(failure("h" + host));
            }
            alerted.add(Set.copyOf(alertedIds()));
        }

        assertThat(alerted)
                .as("until and after the first failures leave the history")
                .hasSize(2);
    }

    @Test
    void learnedIntervalNotifiesOnlyForJobThatPings() {
        for (int night = 0; night < 14; night++) {
            replica.advanceTime(Duration.ofDays(1));
            replica.run(RandomFleet.ping(TestPushes.key("pings"), Command.Signal.EXIT, Map.of()));
            replica.run(TestPushes.put(TestPushes.key("pushes")));
        }

        assertThat(TestJobs.problems(replica.view(), now().plus(Duration.ofDays(4)))
                        .alerts())
                .extracting(JobAlert::labels)
                .containsExactly(
                        new TreeMap<>(Map.of("pushed_job", "pings", "schedule_origin", "learned")),
                        new TreeMap<>(
                                Map.of("pushed_job", "pushes", "schedule_origin", "learned", "severity", "info")));
    }

    private static Command failure(String id) {
        return RandomFleet.ping(
                TestPushes.key("a", "id", id), Command.Signal.FAIL, Map.of("expected_every", List.of("never")));
    }

    private List<String> alertedIds() {
        return TestJobs.problems(replica.view(), now()).alerts().stream()
                .map(alert -> alert.labels().getOrDefault("id", ""))
                .toList();
    }

    private Instant now() {
        return Instant.ofEpochSecond(1, replica.view().position().timeNanos());
    }
}
