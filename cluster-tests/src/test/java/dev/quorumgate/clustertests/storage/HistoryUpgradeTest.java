package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.OlderBuild;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.WrongClock;
import dev.quorumgate.state.command.LogFormat;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: an upgrade from the previous release starts and ends no job alert, and changes no value, unless an upgrade step
 * says so.
 *
 * <p>Method: the previous release gets three weeks of {@link ManualJobs}, on a clock that jumps a day at a time. The
 * test compares the series before and after each member's upgrade. The jobs then keep running, beside a node of the
 * previous release that has the same history.
 */
@Tag("long")
@ClusterTest
@Timeout(value = 20, unit = TimeUnit.MINUTES) // the first run builds the previous release
class HistoryUpgradeTest {
    private static final String PROBLEMS = "quorumgate_job_problem_time_seconds";
    private static final Duration DAY = Duration.ofDays(1);

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void keepsAlertsAndValues(int size, TestRun run) throws Exception {
        WrongClock clock = WrongClock.create(run);
        TestCluster.Builder builder =
                previousRelease(run, clock, "n1", "n2", "n3").nodes(size);
        TestCluster cluster = (size == 1 ? builder : builder.secured()).start();
        TestCluster.Builder twin = previousRelease(run, clock, "twin");
        Instant firstDay = Instant.now();
        ManualJobs upgraded = new ManualJobs(cluster, firstDay);
        ManualJobs unchanged = new ManualJobs(TestCluster.of(twin, List.of(twin.startSingle("twin"))), firstDay);
        upgraded.applyRules();
        unchanged.applyRules();
        for (int day = 0; day < ManualJobs.DAYS; day++) {
            clock.advance(day == 0 ? Duration.ZERO : DAY);
            upgraded.runDay(day);
            unchanged.runDay(day);
        }
        clock.advance(Duration.ofHours(6));
        awaitExpiry(upgraded, unchanged);
        String values = cluster.awaitEqualStates().text();
        Map<String, Double> jobSeries = readJobSeries(upgraded.gateway());
        assertThat(jobSeries.keySet().stream().filter(series -> series.startsWith(PROBLEMS)))
                .extracting(series -> series.replaceAll(".*pushed_job=\"([^\"]{1,11}).*", "$1"))
                .contains("dump", "nightly", "vacuum", "5bf66975-d4", "settle", "index-b", "typo", "unscheduled")
                .contains("learned", "archive", "deleted")
                .doesNotContain("backup", "legacy", "cleanup", "db-backup", "index-a", "report");

        for (ClusterNode node : cluster.allNodes()) {
            assertThat(node.process().stop()).isZero();
            cluster.replaceProgram(node, Program.QUORUMGATE).start();
            cluster.awaitAllReady();
            assertThat(cluster.awaitEqualStates().text()).isEqualTo(values);
            assertThat(readJobSeries(upgraded.gateway())).isEqualTo(applyUpgradeSteps(jobSeries));
        }
        cluster.allNodes().forEach(node -> node.log().awaitMessage("the cluster uses log format " + LogFormat.NEWEST));
        assertThat(cluster.awaitEqualStates().text()).isEqualTo(values);
        assertThat(readJobSeries(upgraded.gateway())).isEqualTo(applyUpgradeSteps(jobSeries));

        // No job runs for two days, so the stored schedules of healthy checks show too.
        clock.advance(DAY.multipliedBy(2));
        awaitClusterTime(upgraded, firstDay.plus(DAY.multipliedBy(ManualJobs.DAYS + 1)));
        assertSameSeries(upgraded, unchanged);
        assertThat(readJobSeries(upgraded.gateway()).keySet())
                .anyMatch(series -> series.startsWith(PROBLEMS) && series.contains("\"cleanup\""));
        for (int day = ManualJobs.DAYS + 2; day < ManualJobs.DAYS + 5; day++) {
            clock.advance(day == ManualJobs.DAYS + 2 ? DAY.minusHours(6) : DAY);
            awaitClusterTime(upgraded, firstDay.plus(DAY.multipliedBy(day)));
            upgraded.runDay(day);
            unchanged.runDay(day);
            awaitExpiry(upgraded, unchanged);
            assertSameSeries(upgraded, unchanged);
        }
        cluster.cli().runChecked("verify");
    }

    private static TestCluster.Builder previousRelease(TestRun run, WrongClock clock, String... names)
            throws Exception {
        TestCluster.Builder builder = run.cluster().program(OlderBuild.previousRelease());
        for (String name : names) {
            builder.commandPrefix(name, clock.commandPrefix());
        }
        return builder;
    }

    /** A job that pings without a schedule now gets an ordinary alert. */
    private static Map<String, Double> applyUpgradeSteps(Map<String, Double> jobSeries) {
        Map<String, Double> expected = new TreeMap<>();
        jobSeries.forEach((series, value) -> expected.put(
                series.contains("\"unscheduled\"") ? series.replace(",severity=\"info\"", "") : series, value));
        return expected;
    }

    /** Returns the series behind the job alerts, without the label {@code reason}, which the alerts drop. */
    private static Map<String, Double> readJobSeries(Gateway gateway) throws Exception {
        Map<String, Double> jobSeries = new TreeMap<>();
        gateway.nodeMetrics().samples().forEach((series, value) -> {
            if (series.matches("(" + PROBLEMS + "|quorumgate_job_failing|quorumgate_job_runs_total)\\{.*")) {
                jobSeries.put(series.replaceAll(",?\\b(reason|instance)=\"(?:[^\"\\\\]|\\\\.)*\"", ""), value);
            }
        });
        return jobSeries;
    }

    private static Map<String, Double> readValues(ManualJobs jobs) throws Exception {
        return Exposition.parse(jobs.gateway().scrapePushed().text()).samples();
    }

    private static void assertSameSeries(ManualJobs upgraded, ManualJobs unchanged) throws Exception {
        Map<String, Double> actual = new TreeMap<>(readValues(upgraded));
        actual.putAll(readJobSeries(upgraded.gateway()));
        actual.keySet().removeIf(series -> series.contains("job=\"clock\""));
        Map<String, Double> expected = new TreeMap<>(readValues(unchanged));
        expected.putAll(applyUpgradeSteps(readJobSeries(unchanged.gateway())));

        assertThat(actual.keySet()).containsExactlyElementsOf(expected.keySet());
        // The two installations get each request at slightly different times.
        expected.forEach((series, value) -> assertThat(actual.get(series))
                .as(series)
                .isCloseTo(value, within(series.contains("_seconds{") ? 120.0 : 0.0)));
    }

    private static void awaitExpiry(ManualJobs... installations) {
        for (ManualJobs jobs : installations) {
            Await.untilAsserted(
                    "the groups with a TTL have expired",
                    () -> assertThat(jobs.gateway().scrapePushed().text())
                            .doesNotContain("job=\"report\"", "archived_bytes"));
        }
    }

    /** Members agree on a time only after they have polled each other. */
    private static void awaitClusterTime(ManualJobs jobs, Instant time) {
        Await.until("entries get the new time", () -> {
            jobs.gateway().push("/job/clock", "tick 1\n");
            return readValues(jobs).getOrDefault("push_time_seconds{instance=\"\",job=\"clock\"}", 0.0)
                    >= time.getEpochSecond();
        });
    }
}
