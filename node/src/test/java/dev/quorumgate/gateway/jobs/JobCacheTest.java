package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.gateway.jobs.cache.JobCache;
import dev.quorumgate.gateway.jobs.groups.GroupRuns;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that requests share evaluations, and that the cache changes no result. */
class JobCacheTest {
    private static final String JOB = RandomFleet.JOB;
    private static final Map<String, List<String>> DAILY =
            Map.of("expected_every", List.of("1d"), "max_duration", List.of("1h"));

    private final TestReplica replica = new TestReplica();
    private final JobCache cache = new JobCache(Long.MAX_VALUE / 2);

    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    void cacheAgreesWithAllChecks(int seed) {
        compareWithAllChecks(seed, 3);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("seeds")
    void cacheAgreesWithAllChecksOnceIntervalIsLearned(int seed) {
        compareWithAllChecks(seed, 9);
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("fleet.seeds", 4));
    }

    private void compareWithAllChecks(int seed, int hours) {
        // The second cache holds only some of the checks.
        List<JobCache> caches = List.of(cache, new JobCache(20_000));
        new RandomFleet(seed).simulate(hours, (view, now) -> {
            JobEvaluator uncached = evaluator(view, now, JobCache.NONE);
            JobProblems problems = JobProblems.of(uncached);
            Job job = uncached.findJob(JOB).orElseThrow();
            for (JobCache each : caches) {
                assertThat(JobProblems.of(evaluator(view, now, each))).isEqualTo(problems);
            }
            assertThat(evaluator(view, now, cache).findJob(JOB).orElseThrow()).hasToString(job.toString());
            JobEvaluation full = evaluateAllGroups(uncached, JOB);
            assertThat(problems.alerts().stream().map(JobCacheTest::essenceOf))
                    .containsExactlyInAnyOrderElementsOf(JobAlert.of(full).stream()
                            .map(alert -> essenceOf(alert.at(now)))
                            .toList());
            Job expected =
                    new JobDescriber(full, List.of(), uncached.reader()).describeJob(1, (position, key) -> false);
            assertThat(essenceOf(job)).isEqualTo(essenceOf(expected));
            assertThat(essenceOf(uncached.summarize(JOB))).isEqualTo(essenceOf(expected));
            if (now.getEpochSecond() % 4 == 0) {
                assertGroupsAgree(evaluator(view, now, cache), full);
            }
        });
    }

    /** Evaluates every check in full, with all its groups. */
    static JobEvaluation evaluateAllGroups(JobEvaluator evaluator, String job) {
        JobChecks checks = evaluator.reader().read(job, /* hasDetails= */ false);
        return new JobEvaluation(checks, checks.summarizeUncached(EnumSet.allOf(GroupRuns.Presence.class)));
    }

    private static void assertGroupsAgree(JobEvaluator evaluator, JobEvaluation full) {
        Map<GroupingKey, Instant> missed = new HashMap<>();
        full.missedChecks().stream()
                .map(full::open)
                .forEach(check -> missed.put(
                        check.check().latestGroup().key(),
                        full.expectedRunOf(check).orElseThrow().due().expectedAt()));
        Set<GroupingKey> failing = evaluator.findFailingGroupKeys();
        evaluator.view().byKey().forEachEntry((key, group) -> {
            if (key.hash64() % 16 == 0) {
                assertThat(evaluator.findFailure(group).isPresent())
                        .as("%s", key)
                        .isEqualTo(failing.contains(key));
                assertThat(evaluator.findMissedRunTime(group)).isEqualTo(Optional.ofNullable(missed.get(key)));
            }
        });
    }

    /** Omits the reason, whose advice compares only some checks. */
    private static List<?> essenceOf(JobAlert alert) {
        return List.of(alert.id(), alert.labels(), alert.cause(), alert.since());
    }

    /** Omits what names one of several checks with equal times. */
    private static Map<String, ?> essenceOf(Job job) {
        return new TreeMap<>(Map.of(
                "state", job.state(),
                "counts", List.of(job.groupCount(), job.checkCount(), job.failingCheckCount()),
                "last run", job.pushTimeNanos(),
                "due", job.expectation().map(expected -> expected.due().overdue()),
                "overdue",
                        List.of(job.overdueChecks().count(), job.overdueChecks().evaluatedCount()),
                "oldest overdue",
                        job.overdueChecks().oldest().stream()
                                .map(Job.OverdueCheck::lastRunNanos)
                                .toList(),
                "failure", job.failure().map(FailureCause::timeNanos),
                "running", job.runningSince(),
                "flapping", job.flapping().size()));
    }

    @Test
    void evaluatesOnlyChecksThatHaveChangedOrPassedADeadline() {
        startHosts(0, 300);
        advanceTime(Duration.ofMinutes(30));
        startHosts(300, 500);
        JobStatus status = evaluator().statusOf(JOB);
        List<CheckSummary> first = cachedSummaries();

        advanceTime(Duration.ofMinutes(29));
        assertThat(evaluator().statusOf(JOB)).isSameAs(status);

        replica.run(RandomFleet.ping(host(7), Command.Signal.FAIL, DAILY));
        assertThat(evaluator().statusOf(JOB).failingGroups()).containsExactly(host(7));
        List<CheckSummary> second = cachedSummaries();
        assertThat(countNew(second, first)).isEqualTo(1);

        advanceTime(Duration.ofMinutes(2));
        assertThat(evaluator().statusOf(JOB).failingGroups()).hasSize(300);
        assertThat(countNew(cachedSummaries(), second)).isEqualTo(299);
    }

    @Test
    void timelineShowsOldFailureOfHostOutsideTheLatest() {
        for (int day = 0; day < 4; day++) {
            for (int i = 0; i < 300; i++) {
                boolean fails = (day == 0 && i == 150) || (day == 2 && i < 140);
                replica.run(RandomFleet.ping(host(i), fails ? Command.Signal.FAIL : Command.Signal.EXIT, DAILY));
            }
            advanceTime(Duration.ofHours(day < 3 ? 24 : 1));
        }

        assertThat(evaluator().summarize(JOB).runs())
                .extracting(run -> run.result().lowerCaseName())
                .containsExactly("failed", "ok", "failed", "ok");
    }

    @Test
    void clientsWithDifferentPermissionsShareNoResult() {
        startHosts(0, 300);
        replica.run(RandomFleet.ping(host(7), Command.Signal.FAIL, DAILY));
        replica.run(TestRules.set("access: [{user: a, match: 'instance!=\"h7\"', may: [scrape]}]"));
        Permissions restricted = Permissions.of(replica.view().rules().document(), List.of("a"));
        StateView filtered = replica.view().filterByPermission(restricted, Permission.SCRAPE);
        JobStatus status = evaluator().statusOf(JOB);

        assertThat(new JobEvaluators(cache, HeapBudgets.ofThisProcess())
                        .forQuery(filtered, restricted, now())
                        .statusOf(JOB)
                        .alerts())
                .isEmpty();
        assertThat(status.alerts()).hasSize(1);
        assertThat(evaluator().statusOf(JOB)).isSameAs(status);
    }

    @Test
    void cachesNeitherDetailsNorUnknownJobs() {
        evaluator().statusOf("unknown");
        assertThat(cache.heapBytes()).isZero();
        replica.run(TestPushes.put(host(0)));
        advanceTime(Duration.ofSeconds(1));
        replica.run(TestPushes.failure(host(0), "rejected"));

        assertThat(evaluator().summarize(JOB).failure().orElseThrow().source()).isNotEmpty();
        assertThat(evaluator().statusOf(JOB).failure().orElseThrow().source()).isEmpty();
    }

    @Test
    void staysWithinBudgetAndKeepsNoReplacedGroup() {
        startHosts(0, 1000);
        JobCache small = new JobCache(60_000);
        evaluator(replica.view(), now(), small).statusOf(JOB);
        assertThat(small.heapBytes()).isBetween(40_000L, 60_000L);
        small.limitGrowth(0);
        for (int i = 0; i < 5; i++) {
            startHosts(1000 + i, 1001 + i);
            evaluator(replica.view(), now(), small).statusOf(JOB);
        }
        assertThat(small.heapBytes()).isBetween(40_000L, 60_000L);
        WeakReference<Group> replaced =
                new WeakReference<>(replica.view().byKey().get(host(7)));

        replica.run(RandomFleet.ping(host(7), Command.Signal.EXIT, DAILY));

        await().until(() -> {
            System.gc();
            return replaced.refersTo(null);
        });
        small.clearAndSuspend();
        evaluator(replica.view(), now(), small).statusOf(JOB);
        assertThat(small.heapBytes()).isZero();
    }

    @Test
    void scrapeDoesNotWaitForPage() {
        startHosts(0, 200);
        replica.run(RandomFleet.ping(host(7), Command.Signal.FAIL, DAILY));
        List<JobAlert> alerts = new ArrayList<>();

        TestJobs.evaluator(replica.view(), Permissions.ALL, now()).findJobWithChecks(JOB, 1, (position, key) -> {
            if (position == 0) {
                alerts.addAll(CompletableFuture.supplyAsync(() -> TestJobs.problems(replica.view(), now()))
                        .orTimeout(1, TimeUnit.MINUTES)
                        .join()
                        .alerts());
            }
            return false;
        });

        assertThat(alerts).hasSize(1);
    }

    @Test
    void groupPageAndSmallJobEvaluateNoOtherCheck() {
        startHosts(0, 300);
        replica.run(TestPushes.put(TestPushes.key("small")));
        advanceTime(Duration.ofHours(2));
        Group group = Objects.requireNonNull(replica.view().byKey().get(host(7)));

        assertThat(evaluator().findFailure(group)).isPresent();
        assertThat(evaluator().findMissedRunTime(group)).isEmpty();
        assertThat(JobList.ofNames(evaluator(), List.of("small"), JobOrder.PROBLEMS_FIRST)
                        .page(0, 1))
                .hasSize(1);

        assertThat(cachedSummaries()).isEmpty();
    }

    private void advanceTime(Duration time) {
        replica.advanceTime(time);
        replica.run(TestPushes.put(TestPushes.key("clock")));
    }

    private void startHosts(int from, int to) {
        replica.applyAll(IntStream.range(from, to)
                .mapToObj(i -> RandomFleet.ping(host(i), Command.Signal.START, DAILY))
                .toList());
    }

    private static GroupingKey host(int number) {
        return TestPushes.key(JOB, "instance", "h" + number);
    }

    private List<CheckSummary> cachedSummaries() {
        return cache.find(evaluator().reader().cacheKeyOf(JobChecks.Table.class, JOB))
                .orElse(JobChecks.Table.EMPTY)
                .summaries();
    }

    private static int countNew(List<CheckSummary> summaries, List<CheckSummary> earlier) {
        Set<CheckSummary> added = Collections.newSetFromMap(new IdentityHashMap<>());
        added.addAll(summaries);
        earlier.forEach(added::remove);
        return added.size();
    }

    private Instant now() {
        return Instant.ofEpochSecond(1, replica.view().position().timeNanos());
    }

    private JobEvaluator evaluator() {
        return evaluator(replica.view(), now(), cache);
    }

    private JobEvaluator evaluator(StateView view, Instant now, JobCache jobCache) {
        return new JobEvaluators(jobCache, HeapBudgets.ofThisProcess()).forQuery(view, Permissions.ALL, now);
    }
}
