package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: the remedies in the job and limit runbooks fix their problem without affecting other jobs.
 *
 * <p>Method: the test causes each problem on a real node, runs the runbook's commands, and reads the series that the
 * alerts use.
 */
@ClusterTest
@Tag("long")
class JobRunbooksTest {
    @Test
    void remediesClearFailingOverdueAndFlakyJobs(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        Gateway gateway = cluster.node("n1").gateway();
        Cli cli = cluster.cli();
        cli.applyRules("rules: [{match: '{job=\"backup\"}', failed_when: 'success == 0'}]");
        List<String> successPing = List.of(findRunbookSnippet("JobFailing", "curl .*")
                .replace("http://gateway:9091", gateway.url())
                .split(" "));

        gateway.get("/ping/job/backup/instance/db-1/1");
        assertThat(scrapeJobProblems(gateway)).singleElement().asString().contains("exit_code");
        Shell.runChecked(successPing);
        assertThat(scrapeJobProblems(gateway)).isEmpty();

        gateway.push("/job/backup/instance/db-1", "success 0\n");
        Shell.runChecked(successPing);
        assertThat(scrapeJobProblems(gateway)).singleElement().asString().contains("condition");
        gateway.push("/job/backup/instance/db-1", "success 1\n");
        assertThat(scrapeJobProblems(gateway)).isEmpty();

        gateway.get("/ping/job/etl/instance/db-3?expected_every=1d&run_labels=");
        gateway.get("/ping/job/etl/instance/db-1?expected_every=1s&grace=1s");
        Await.until("db-1 is overdue", () -> scrapeJobProblems(gateway).size() == 1);
        runRunbookCommand(cli, "JobOverdue", "job retire etl -g .*");
        assertThat(scrapeJobProblems(gateway)).isEmpty();
        assertThat(gateway.scrapePushed().text()).contains("db-3");

        gateway.get("/ping/job/backup/instance/db-1/1");
        gateway.get("/ping/job/etl/instance/db-2?expected_every=1s&grace=1s");
        Await.until("db-2 is overdue", () -> scrapeJobProblems(gateway).size() == 2);
        runRunbookCommand(cli, "JobOverdue", "job retire etl(?! -g).*");
        assertThat(scrapeJobProblems(gateway)).singleElement().asString().contains("backup");
        runRunbookCommand(cli, "JobFailing", "job retire .*");
        assertThat(scrapeJobProblems(gateway)).isEmpty();

        for (int i = 1; i <= 10; i++) {
            gateway.get("/ping/job/retried/" + i % 2);
        }
        assertThat(scrapeJobProblems(gateway)).singleElement().asString().contains("flaky");
        cli.applyRules("rules: [{match: '{job=\"retried\"}', fail_after: 2}]");
        assertThat(scrapeJobProblems(gateway)).isEmpty();
    }

    @Test
    void recommendedTtlFreesCapacityUnderGroupLimit(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).flags("--limit.groups=1").start();
        Gateway gateway = cluster.node("n1").gateway();
        gateway.push("/job/etl/pid/1", "rows 1\n");
        assertThat(gateway.push("/job/etl/pid/2", "rows 2\n").status()).isEqualTo(400);

        cluster.cli()
                .applyRules("rules: [{match: '{}', expire_after: 1s, %s}]"
                        .formatted(findRunbookSnippet("LimitReached", "keep_push_time.*")));

        Await.until(
                "the next run fits",
                () -> gateway.push("/job/etl/pid/2", "rows 2\n").status() == 200);
    }

    private static void runRunbookCommand(Cli cli, String alert, String pattern) throws Exception {
        cli.runChecked(findRunbookSnippet(alert, "quorumgate " + pattern)
                .replace("quorumgate ", "")
                .split(" "));
    }

    /** Returns the first inline code span in an alert's runbook that matches the pattern. */
    private static String findRunbookSnippet(String alert, String pattern) throws IOException {
        String runbook = Files.readString(Build.root().resolve("docs/runbooks/Quorumgate" + alert + ".md"));
        return Stream.of(runbook.split("`"))
                .filter(code -> code.matches(pattern))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> scrapeJobProblems(Gateway gateway) throws Exception {
        return gateway.scrape()
                .text()
                .lines()
                .filter(line -> line.startsWith("quorumgate_job_problem_time_seconds"))
                .toList();
    }
}
