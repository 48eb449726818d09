package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.rules.JobSettingsParser;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.StoreLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Verifies that a rule suggested for a job neither hides a dead host nor causes a false alert. */
class AdviceTest {
    private final TestReplica replica = new TestReplica();

    static IntStream seeds() {
        return IntStream.range(0, 60);
    }

    /**
     * Simulates up to three hosts that run a job daily or on weekdays. One host may die, and a laptop may replace that
     * host for a single run.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void suggestedRuleKeepsJobStateCorrect(int seed) {
        Random random = new Random(seed);
        int hosts = 1 + random.nextInt(3);
        int daysAWeek = random.nextBoolean() ? 5 : 7;
        boolean pings = random.nextBoolean();
        boolean states = pings && daysAWeek == 7 && random.nextBoolean();
        int advisedOn = 4 + random.nextInt(40);
        int diesOn = random.nextBoolean() ? Math.max(22, advisedOn - random.nextInt(6)) : Integer.MAX_VALUE;
        boolean hasLaptop = hosts > 1 && random.nextBoolean();
        for (int day = 0; day < 52; day++) {
            for (int host = day < diesOn ? 0 : 1; host < hosts && day % 7 < daysAWeek; host++) {
                reportRun("h" + host, pings, states);
            }
            if (hasLaptop && day == diesOn) {
                reportRun("laptop", pings, /* states= */ false);
            }
            replica.advanceTime(Duration.ofHours(12));
            replica.applyAll(List.of(TestPushes.put(TestPushes.key("clock"))));
            List<Job.Advice> suggestions = advice();
            if (day == advisedOn && !suggestions.isEmpty()) {
                Job.State before = job().state();
                replica.run(TestRules.set("rules:\n"
                        + suggestions.get(random.nextInt(suggestions.size())).rule()));
                assertThat(job().state()).isEqualTo(before);
            }
            if (day < diesOn) {
                assertThat(TestJobs.problems(replica.view(), now()).alerts())
                        .allMatch(alert -> alert.labels().containsValue("learned"));
            } else if (day - 5 > diesOn) {
                assertThat(job().state()).isEqualTo(Job.State.OVERDUE);
            }
            replica.advanceTime(Duration.ofHours(12));
        }
    }

    @ParameterizedTest
    @CsvSource({"aaaaaaaabbbb, false", "aaaaaaaabbbb, true", "ababababbbbb, true"})
    void suggestedRuleMergesAlternatingHosts(String hosts, boolean pings) {
        for (int day = 0; day < hosts.length(); day++) {
            replica.advanceTime(Duration.ofDays(1));
            reportRun("vm-" + hosts.charAt(day), pings, /* states= */ pings);
        }
        assertThat(job().state()).isEqualTo(Job.State.OVERDUE);

        replica.run(TestRules.set("rules:\n" + advice().get(0).rule()));

        assertThat(job().state()).isEqualTo(Job.State.OK);
    }

    @Test
    void suggestedIntervalForWeekdayJobCoversWeekend() {
        for (int day = 0; day < 18; day++) {
            replica.advanceTime(Duration.ofDays(1));
            if (day % 7 < 5) {
                reportRun("x", /* pings= */ true, /* states= */ false);
            }
        }

        assertThat(advice()).extracting(Job.Advice::parameter).containsExactly("expected_every=3d");
    }

    private void reportRun(String host, boolean pings, boolean states) {
        GroupingKey key = TestPushes.key("a", "instance", host);
        if (pings) {
            replica.run(new Command.Ping(
                    key,
                    Command.Signal.EXIT,
                    0,
                    0,
                    "",
                    "",
                    JobSettingsParser.parse(states ? Map.of("expected_every", List.of("1d")) : Map.of())
                            .settings(),
                    Reason.NONE,
                    Reason.NONE,
                    Reason.NONE,
                    true,
                    StoreLimits.UNLIMITED,
                    "test"));
        } else {
            replica.applyAll(List.of(TestPushes.put(key)));
        }
    }

    private List<Job.Advice> advice() {
        return job().checks().stream()
                .flatMap(check -> check.advice().stream())
                .distinct()
                .toList();
    }

    private Instant now() {
        return Instant.ofEpochSecond(1, replica.view().position().timeNanos());
    }

    private Job job() {
        return TestJobs.evaluator(replica.view(), Permissions.ALL, now())
                .findJob("a")
                .orElseThrow();
    }
}
