package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.rules.Permissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that job states are unaffected by the evaluation fast path, group sampling, group tombstone pruning and a
 * log format upgrade.
 */
class JobFastPathsTest {
    private final TestReplica replica = new TestReplica();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void fastPathAgreesWithFullEvaluation(int seed) {
        Random random = new Random(seed);
        replica.run(
                TestRules.set(
                        "rules: [{match: 'job=\"j0\"', expected_every: 1h}, {match: 'job=\"j1\"', each_group: true}, {match: 'job=\"j2\"', schedule: '@hourly', run_labels: []}]"));
        Set<Job.State> seenStates = new HashSet<>();
        for (int hour = 0; hour < 40; hour++) {
            for (int i = 0; i < 12; i++) {
                if (hour < 8 || random.nextInt(3) > 0) {
                    ping(
                            "j" + i / 2,
                            i >= 10 ? podName(hour) : "h" + i,
                            0,
                            i / 2 == 3 ? Map.of("expected_every", List.of("1h")) : Map.of());
                }
            }
            JobEvaluator evaluator =
                    TestJobs.evaluator(replica.view(), Permissions.ALL, now().plusSeconds(random.nextInt(9000)));
            evaluator.scanJobs(
                    /* onlyProblems= */ false, (job, state, lastRunNanos) -> {
                        seenStates.add(
                                evaluator.evaluate(job, /* hasDetails= */ false).state());
                        assertThat(state)
                                .as(job)
                                .isIn(
                                        null,
                                        evaluator
                                                .evaluate(job, /* hasDetails= */ false)
                                                .state());
                    });
            replica.advanceTime(Duration.ofHours(1));
        }
        assertThat(seenStates).containsExactlyInAnyOrder(Job.State.NEW, Job.State.OK, Job.State.OVERDUE);
    }

    @Test
    @Tag("slow")
    void disablingShortcutsChangesNoStateOrAlert() {
        for (int seed = 0; seed < 150; seed++) {
            ScheduledJob job = new ScheduledJob(seed);
            job.simulate((evaluator, truth) -> assertAgreesWithAllGroups(evaluator, job.toString()));
            List<IntFunction<String>> formats = RandomHistory.VALUE_FORMATS;
            String description = "random history " + seed;
            new RandomHistory(seed, formats.get(seed % 8), formats.get(seed / 8 % 8), seed % 3 == 0)
                    .simulate(12, evaluator -> assertAgreesWithAllGroups(evaluator, description));
        }
    }

    /** Compares the job list and the scrape with an evaluation that uses no fast path, prefilter or sampling. */
    private static void assertAgreesWithAllGroups(JobEvaluator evaluator, String description) {
        JobEvaluation full = JobCacheTest.evaluateAllGroups(evaluator, "etl");
        assertThat(JobProblems.of(evaluator).alerts())
                .as(description)
                .containsExactlyInAnyOrderElementsOf(JobAlert.of(full).stream()
                        .map(alert -> alert.at(evaluator.now()))
                        .toList());
        assertThat(JobList.of(evaluator, any -> true, JobOrder.PROBLEMS_FIRST).count(full.state()))
                .as(description)
                .isEqualTo(full.jobExists() ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void healthyJobWithOldRunsUsesFastPath(boolean hasRule) {
        replica.run(TestRules.set(hasRule ? "rules: [{match: '{}', expected_every: 1h}]" : "rules: []"));
        for (int run = 7000; run < 7010; run++) {
            replica.advanceTime(Duration.ofHours(1));
            ping("a", podName(run), 0, hasRule ? Map.of() : Map.of("expected_every", List.of("1h")));
        }
        List<Job.State> states = new ArrayList<>();

        TestJobs.evaluator(replica.view(), Permissions.ALL, now())
                .scanJobs(/* onlyProblems= */ false, (job, state, last) -> states.add(state));

        assertThat(states).containsExactly(Job.State.OK);
    }

    @Test
    void findsStoppedTaskAmongManyWithOldRuns() {
        for (int run = 0; run < 40; run++) {
            String id = "" + run;
            replica.advanceTime(Duration.ofHours(1));
            replica.applyAll(IntStream.range(run < 37 ? 0 : 1, 120)
                    .mapToObj(task -> TestPushes.put(TestPushes.key("a", "task", "t" + task, "run_id", id)))
                    .toList());
        }

        assertThat(TestJobs.problems(replica.view(), now()).alerts())
                .singleElement()
                .asString()
                .contains("task=t0");
        assertThat(job("a").checks().get(1).runs())
                .hasSize(RunTimeline.LENGTH)
                .allMatch(run -> run.result() == PastRun.Result.OK);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1200})
    void countsOverdueHostsInLargeFleet(int overdueHosts) {
        replica.run(TestRules.set("rules: [{match: '{}', expected_every: 1h, each_group: true}]"));
        for (int hosts : List.of(1500, 1500 - overdueHosts)) {
            replica.advanceTime(Duration.ofHours(2));
            replica.applyAll(IntStream.range(0, hosts)
                    .mapToObj(i -> TestPushes.put(TestPushes.key("a", "instance", "h" + i)))
                    .toList());
        }
        assertThat(job("a").overdueChecks().count()).isEqualTo(overdueHosts);
        assertThat(job("a").checkCount()).isEqualTo(1500);
    }

    @ParameterizedTest
    @CsvSource({"instance, run_id", "env, shard"})
    void showsFewChecksOfJobWithNewCheckForEveryRun(String label, String otherLabel) {
        replica.applyAll(IntStream.range(0, 3000)
                .mapToObj(i -> TestPushes.put(TestPushes.key("a", label, "h" + i, otherLabel, "" + i)))
                .toList());
        JobEvaluation evaluation =
                TestJobs.evaluator(replica.view(), Permissions.ALL, now()).evaluate("a", /* hasDetails= */ true);
        assertThat(new RecentChecks(evaluation).open(/* hasRunTable= */ true)).hasSizeLessThan(300);
        assertThat(job("a").checkCount()).isEqualTo(3000);
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 600})
    void findsOverdueChecksRegardlessOfCheckCount(int hostCount) {
        replica.run(TestRules.set("rules: [{match: '{}', expected_every: 1h, run_labels: [run_id]}]"));
        for (int hosts : List.of(hostCount, hostCount - 1, hostCount - 2)) {
            replica.advanceTime(Duration.ofHours(2));
            replica.applyAll(IntStream.range(0, hosts)
                    .mapToObj(i -> TestPushes.put(TestPushes.key("a", "instance", "h" + i, "run_id", "" + hosts)))
                    .toList());
        }

        assertThat(job("a").checkCount()).isEqualTo(hostCount);
        assertThat(job("a").overdueChecks().count())
                .as("the hosts that ran once and twice")
                .isEqualTo(2);
    }

    @Test
    void findsOverdueHostThatRanOnceInLargeFleet() {
        replica.run(TestRules.set("rules: [{match: '{}', expected_every: 1h, run_labels: []}]"));
        for (int hosts : List.of(300, 299)) {
            replica.advanceTime(Duration.ofHours(2));
            replica.applyAll(IntStream.range(0, hosts)
                    .mapToObj(i -> TestPushes.put(TestPushes.key("a", "instance", "h" + i)))
                    .toList());
        }

        assertThat(TestJobs.problems(replica.view(), now()).alerts())
                .singleElement()
                .asString()
                .contains("h299");
    }

    @Test
    void prunesOldPodsButKeepsExpectedChecksAndSettings() {
        Map<String, List<String>> hourly = Map.of("expected_every", List.of("1h"));
        replica.run(TestRules.set("rules: [{match: '{}', expire_after: 1s, keep_push_time: 0s}]"));
        for (int hour = 0; hour < 60; hour++) {
            replica.advanceTime(Duration.ofHours(1));
            ping("pods", podName(hour), hour == 3 ? 1 : 0, hour == 0 ? hourly : Map.of());
            ping("builds", "b" + hour, hour == 3 ? 1 : 0, hourly);
            ping("hosts", "h" + hour / 2, hour == 3 ? 1 : 0, hourly);
        }
        List<GroupingKey> keys = new ArrayList<>();
        replica.view().byKey().forEachEntry((key, group) -> keys.add(key));
        for (int i = 0; i < 3; i++) {
            replica.run(new Command.Expire(replica.view().rules().clock().nowNanos(), Long.MAX_VALUE, keys));
        }
        List<JobAlert> before = TestJobs.problems(replica.view(), now()).alerts();

        new RunPruner(
                        TestJobs.EVALUATORS,
                        replica::view,
                        command -> CompletableFuture.completedFuture(replica.run(command)),
                        () -> true)
                .run(now());

        assertThat(Stream.of("pods", "builds", "hosts")
                        .map(job -> replica.view()
                                .history()
                                .tombstones()
                                .tombstonesForJob(job)
                                .size()))
                .containsExactly(22, 60, 30);
        assertThat(TestJobs.problems(replica.view(), now()).alerts())
                .isNotEmpty()
                .isEqualTo(before);
        assertThat(job("pods").expectation().map(Job.Expectation::origin)).contains(Job.Origin.PING);
    }

    @Test
    void logFormat8SettingsApplyToChecksWithoutSettings() {
        replica.useFormat(LogFormat.FITTING_KEYS);
        ping("a", "x", 0, Map.of("expected_every", List.of("1h")));
        ping("a", "y", 0, Map.of());
        replica.useFormat(LogFormat.CHECKS);
        replica.advanceTime(Duration.ofHours(3));
        ping("a", "x", 0, Map.of("expected_every", List.of("1d")));

        assertThat(job("a").checks())
                .extracting(check -> check.checkKey().asMap().get("instance") + " "
                        + check.state().lowerCaseName())
                .containsExactly("y overdue", "x ok");
    }

    private static String podName(int hour) {
        return "a-" + (29_000_000 + 60 * hour) + "-x7k2p";
    }

    private Instant now() {
        return Instant.ofEpochSecond(1, replica.view().position().timeNanos());
    }

    private Job job(String name) {
        return TestJobs.evaluator(replica.view(), Permissions.ALL, now())
                .findJob(name)
                .orElseThrow();
    }

    private void ping(String job, String host, int exitCode, Map<String, List<String>> settings) {
        replica.run(RandomFleet.ping(TestPushes.key(job, "instance", host), Command.Signal.EXIT, exitCode, settings));
    }
}
