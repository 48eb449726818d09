package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.checks.KeyPatterns;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.rules.Permissions;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that all pods that Kubernetes creates for a CronJob are one check, wherever a check is named. */
class CronJobPodsTest {
    private final JobFixture scene = new JobFixture(TestServer.builder());

    CronJobPodsTest() throws IOException {}

    @AfterEach
    void stop() {
        scene.close();
    }

    /** Names a pod as Kubernetes does, which cuts the prefix to leave room for the index and the random suffix. */
    private static String podOf(String job, String index) {
        String suffix = index.isEmpty() ? "" : "-" + index + "-";
        String prefix = index.isEmpty() ? job + "-" : job;
        return prefix.substring(0, Math.min(prefix.length(), 58 - suffix.length())) + suffix + "x7k2p";
    }

    private static String scheduledPod(String cronJob, int daysAgo, String index) {
        return podOf(cronJob + "-" + (29_990_000 - 1440 * daysAgo), index);
    }

    private void report(int hoursAgo, String pod, int exitCode) throws IOException {
        assertThat(scene.backdate(hoursAgo + "H")
                        .get("/ping/job/a/instance/" + pod + "/" + exitCode + "?expected_every=1d")
                        .text())
                .isEqualTo("OK");
    }

    private void reportDays(String cronJob, int fromDaysAgo, int toDaysAgo) throws IOException {
        for (int days = fromDaysAgo; days >= toDaysAgo; days--) {
            report(24 * days + 9, scheduledPod(cronJob, days, ""), 0);
        }
    }

    private JobEvaluator evaluator() {
        return TestJobs.evaluator(scene.server.log.latestView(), Permissions.ALL, Instant.now());
    }

    private List<String> checks() {
        return evaluator().findJob("a").orElseThrow().checks().stream()
                .map(check -> check.checkKey().asMap().get("instance") + " "
                        + check.state().lowerCaseName())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3", "250"})
    void podOfEveryAllowedNameLengthNamesItsCronJob(String index) {
        for (int length = 1; length <= 52; length++) {
            String name = "payments-production-postgresql-logical-backup-dailyy".substring(52 - length);
            GroupingKey key = TestPushes.key("a", "instance", scheduledPod(name, 0, index));

            assertThat(KeyPatterns.toCheckKey(key).asMap())
                    .containsEntry("instance", name + (index.isEmpty() ? "-*" : "-*-" + index));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "backup-manual-x7k, 0",
        "manual-backup-1, 0",
        "test, 1",
        "backup-manual-1733626800, 0",
        "backup-202612081200, 1",
        "a-very-long-name-that-an-operator-has-chosen-for-one-manual-run, 0"
    })
    void manualRunJoinsItsCronJob(String job, int exitCode) throws IOException {
        String pod = podOf(job, "");
        reportDays("backup", 5, 4);
        report(100, pod, exitCode);
        reportDays("backup", 3, 0);
        GroupingKey key = TestPushes.key("a", "instance", pod);

        assertThat(checks()).containsExactly("backup-* ok");
        assertThat(evaluator()
                        .findMissedRunTime(Objects.requireNonNull(
                                scene.server.log.latestView().byKey().get(key))))
                .isEmpty();
        assertThat(evaluator().findKeysToRetire("a", Optional.of(TestPushes.key("a", "instance", "backup-*"))))
                .hasSize(7)
                .contains(key);
    }

    @Test
    void manualRunFailsCheckButDoesNotClearIt() throws IOException {
        reportDays("backup", 3, 1);
        report(9, scheduledPod("backup", 0, ""), 1);
        report(8, "dry-run-w5d2z", 0);
        assertThat(checks()).containsExactly("backup-* failing");
        assertThat(evaluator().findJob("a").orElseThrow().explanation()).contains("a manual run does not count");

        report(7, scheduledPod("backup", -1, ""), 0);
        assertThat(checks()).containsExactly("backup-* ok");

        report(6, "rerun-w5d2z", 1);
        assertThat(checks()).containsExactly("backup-* failing");
    }

    @Test
    void manualRunBesideSeveralCronJobsNeedsTheNameOfOne() throws IOException {
        for (int days = 3; days >= 0; days--) {
            reportDays("backup", days, days);
            reportDays("backup-logs", days, days);
        }
        report(3, "backup-logs-manual-w5d2z", 1);
        report(2, "test-w5d2z", 0);

        assertThat(checks()).containsExactlyInAnyOrder("backup-* ok", "backup-logs-* failing", "test-w5d2z ok");
    }

    @Test
    void hostThatKeepsReportingStaysItsOwnCheck() throws IOException {
        for (int days = 4; days >= 0; days--) {
            reportDays("backup", days, days);
            if (days > 2) {
                report(24 * days + 8, "billing-pgsql", 0);
            }
        }

        assertThat(checks()).containsExactly("billing-pgsql overdue", "backup-* ok");
    }
}
