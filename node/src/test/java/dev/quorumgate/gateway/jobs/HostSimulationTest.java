package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.Run;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: without a monitoring rule, a nightly job is failing at noon if and only if the previous night's run failed.
 *
 * <p>Method: after a week of successes, one attempt in five fails or dies. The real state machine applies the pings and
 * expires the groups.
 */
@Tag("slow")
class HostSimulationTest {
    private static final int NIGHTS = 60;
    private static final int GOOD_NIGHTS = 7;

    private final TestReplica replica = new TestReplica();
    private final Random random = new Random(1);

    enum Deployment {
        CRON_JOB,
        CRON_JOB_WITH_RETRIES,
        INDEXED_CRON_JOB,
        FLEET,
        FLEET_OF_CONTAINERS
    }

    static Stream<Arguments> deployments() {
        return Stream.of(Deployment.values())
                .flatMap(deployment -> Stream.of(Arguments.of(deployment, false), Arguments.of(deployment, true)));
    }

    @ParameterizedTest(name = "{0}, expiry: {1}")
    @MethodSource("deployments")
    @Tag("long")
    void jobIsFailingExactlyAfterFailedNightlyRun(Deployment deployment, boolean expires) {
        if (expires) {
            replica.run(TestRules.set("rules: [{match: '{}', expire_after: 1s, keep_push_time: 0s}]"));
        }
        List<Integer> falseOks = new ArrayList<>();
        List<Integer> falseAlarms = new ArrayList<>();
        int badNights = 0;
        for (int night = 0; night < NIGHTS; night++) {
            boolean isBad = simulateNight(deployment, night);
            replica.advanceTime(Duration.ofHours(9));
            expireAllGroups();
            replica.restart();
            Job job = TestJobs.evaluator(
                            replica.view(),
                            Permissions.ALL,
                            Instant.ofEpochSecond(0, replica.view().position().timeNanos()))
                    .summarize("etl");
            if (isBad ? job.state() != Job.State.FAILING : job.state().rank() < Job.State.OK.rank()) {
                (isBad ? falseOks : falseAlarms).add(night);
            }
            assertThat(job.groupCount() == 0).isEqualTo(expires);
            badNights += isBad ? 1 : 0;
            replica.advanceTime(Duration.ofHours(15));
        }

        assertThat(badNights).isPositive();
        assertThat(falseOks).as("nights with a false ok").isEmpty();
        assertThat(falseAlarms).as("nights with a false alarm").isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0s", "1d"})
    void staleLastSuccessStillFailsJobAfterGaugeExpires(String keepPushTime) {
        replica.run(TestRules.set(
                "rules: [{match: '{}', expected_every: 1d, last_success: done, fail_after: 2, expire_after: 1s, keep_push_time: "
                        + keepPushTime + "}]"));
        replica.run(TestRules.put(GroupingKey.ofJob("etl"), "done 1000\n"));
        expireAllGroups();
        replica.restart();

        assertThat(replica.view().byName().get("done")).isNull();
        assertThat(TestJobs.problems(
                                replica.view(),
                                Instant.ofEpochSecond(
                                        0, replica.view().position().timeNanos()))
                        .failing())
                .hasSize(1);
    }

    /** Simulates one night's runs, and returns true if the job failed. */
    private boolean simulateNight(Deployment deployment, int night) {
        String job = "etl-" + (29_000_000 + 1440 * night);
        Supplier<String> suffix = () -> "-x" + (1000 + random.nextInt(9000));
        return switch (deployment) {
            case CRON_JOB -> simulateRun(job + suffix.get(), night);
            case CRON_JOB_WITH_RETRIES ->
                IntStream.range(0, 2).allMatch(attempt -> simulateRun(job + suffix.get(), night));
            case INDEXED_CRON_JOB -> simulateFleetRun(i -> job + "-" + i + suffix.get(), night);
            case FLEET -> simulateFleetRun(i -> "db-" + i, night);
            case FLEET_OF_CONTAINERS -> simulateFleetRun(i -> "3f9a0c17be2" + i, night);
        };
    }

    private boolean simulateFleetRun(IntFunction<String> host, int night) {
        return IntStream.range(0, 4)
                .mapToObj(i -> simulateRun(host.apply(i), night))
                .toList()
                .contains(true);
    }

    /** Sends the pings of one run, and returns true if the run failed or died. */
    private boolean simulateRun(String host, int night) {
        int outcome = night < GOOD_NIGHTS ? 2 : random.nextInt(10);
        ping(host, Command.Signal.START);
        if (outcome > 0) {
            ping(host, outcome == 1 ? Command.Signal.FAIL : Command.Signal.EXIT);
        }
        return outcome < 2;
    }

    /** Sends a ping with run ID 1, as if every shell had process ID 1. */
    private void ping(String host, Command.Signal signal) {
        replica.advanceTime(Duration.ofSeconds(30));
        replica.run(new Command.Ping(
                GroupingKey.of(Map.of("job", "etl", "instance", host)),
                signal,
                0,
                Run.hashRunId("1"),
                "",
                "",
                JobSettings.NONE,
                Reason.NONE,
                Reason.NONE,
                Reason.NONE,
                true,
                StoreLimits.UNLIMITED,
                "test"));
    }

    private void expireAllGroups() {
        List<GroupingKey> keys = new ArrayList<>();
        replica.view().byKey().forEachEntry((key, group) -> keys.add(key));
        for (int i = 0; i < 3; i++) {
            replica.run(new Command.Expire(
                    replica.view().rules().clock().nowNanos(),
                    Duration.ofSeconds(1).toNanos(),
                    keys));
        }
    }
}
