package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.HexFormat;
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

    enum Hosts {
        CRON_JOB,
        CRON_JOB_WITH_RETRIES,
        INDEXED_CRON_JOB,
        DOCKER,
        NUMBERED,
        FLEET,
        FLEET_OF_CONTAINERS
    }

    static Stream<Arguments> kinds() {
        return Stream.of(Hosts.values())
                .flatMap(hosts -> Stream.of(Arguments.of(hosts, false), Arguments.of(hosts, true)));
    }

    @ParameterizedTest(name = "{0}, expiry: {1}")
    @MethodSource("kinds")
    void noBadNightIsOkAndNoGoodOneRaisesAnAlarm(Hosts hosts, boolean expires) {
        if (expires) {
            replica.run(TestRules.set("rules: [{match: '{}', expire_after: 1s, keep_push_time: 0s}]"));
        }
        List<Integer> falseOks = new ArrayList<>();
        List<Integer> falseAlarms = new ArrayList<>();
        int badNights = 0;
        boolean wasBad = false;
        for (int night = 0; night < NIGHTS; night++) {
            boolean isBad = night(hosts, night);
            replica.pass(Duration.ofHours(9));
            expire();
            replica.restart();
            Job job = new JobEvaluator(
                            replica.view(),
                            Permissions.ALL,
                            Instant.ofEpochSecond(0, replica.view().position().timeNanos()))
                    .describe("etl");
            // If the name looks like a permanent host's, it takes two later runs to clear the failure.
            boolean isInDoubt = hosts == Hosts.NUMBERED && wasBad;
            if (isBad ? job.state() != Job.State.FAILING : job.state().rank() < Job.State.OK.rank() && !isInDoubt) {
                (isBad ? falseOks : falseAlarms).add(night);
            }
            assertThat(job.groups() == 0).isEqualTo(expires);
            badNights += isBad ? 1 : 0;
            wasBad = isBad;
            replica.pass(Duration.ofHours(15));
        }

        assertThat(badNights).isPositive();
        assertThat(falseOks).as("nights with a false ok").isEmpty();
        assertThat(falseAlarms).as("nights with a false alarm").isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0s", "1d"})
    void anOldTimeOfTheLastSuccessOutlastsItsGauge(String kept) {
        replica.run(TestRules.set(
                "rules: [{match: '{}', expected_every: 1d, last_success: done, fail_after: 2, expire_after: 1s, keep_push_time: "
                        + kept + "}]"));
        replica.run(TestRules.put(GroupingKey.ofJob("etl"), "done 1000\n"));
        expire();
        replica.restart();

        assertThat(replica.view().byName().get("done")).isNull();
        assertThat(JobProblems.of(
                                replica.view(),
                                Instant.ofEpochSecond(
                                        0, replica.view().position().timeNanos()))
                        .failing())
                .hasSize(1);
    }

    /** Simulates one night's runs, and returns true if the job failed. */
    private boolean night(Hosts hosts, int night) {
        String job = "etl-" + (29_000_000 + 1440 * night);
        Supplier<String> suffix = () -> "-x" + (1000 + random.nextInt(9000));
        return switch (hosts) {
            case CRON_JOB -> fails(job + suffix.get(), night);
            case CRON_JOB_WITH_RETRIES -> IntStream.range(0, 2).allMatch(attempt -> fails(job + suffix.get(), night));
            case INDEXED_CRON_JOB -> anyFails(i -> job + "-" + i + suffix.get(), night);
            case DOCKER -> fails(HexFormat.of().toHexDigits(random.nextLong(), 12), night);
            case NUMBERED -> fails("pod-" + night, night);
            case FLEET -> anyFails(i -> "db-" + i, night);
            case FLEET_OF_CONTAINERS -> anyFails(i -> "3f9a0c17be2" + i, night);
        };
    }

    private boolean anyFails(IntFunction<String> host, int night) {
        return IntStream.range(0, 4)
                .mapToObj(i -> fails(host.apply(i), night))
                .toList()
                .contains(true);
    }

    /** Sends the pings of one run, and returns true if the run failed or died. */
    private boolean fails(String host, int night) {
        int fate = night < GOOD_NIGHTS ? 2 : random.nextInt(10);
        ping(host, Command.Signal.START);
        if (fate > 0) {
            ping(host, fate == 1 ? Command.Signal.FAIL : Command.Signal.EXIT);
        }
        return fate < 2;
    }

    /** Sends a ping with run ID 1, as if every shell had process ID 1. */
    private void ping(String host, Command.Signal signal) {
        replica.pass(Duration.ofSeconds(30));
        replica.run(new Command.Ping(
                GroupingKey.of(Map.of("job", "etl", "instance", host)),
                signal,
                0,
                Run.idOfRun("1"),
                "",
                "",
                JobSettings.NONE,
                "",
                true,
                StoreLimits.UNLIMITED,
                "test"));
    }

    private void expire() {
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
