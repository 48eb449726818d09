package dev.quorumgate.clustertests.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.features.SampleJobs;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Browser;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: in Chromium, the pages show which job did not run, which one fails and why, and what a job reported; and a deletion can be undone. */
@Tag("long")
@ClusterTest
class JobPagesTest {
    @Test
    void answersTheQuestionsOfANewcomer(TestRun run) throws Exception {
        TestCluster cluster =
                SampleJobs.start(run, run.cluster().flags("--web.prometheus-url=https://prometheus.example"), 0);
        cluster.node("n2").gateway().push("/job/backup/instance/db-2", "backup_bytes 1,5\n");
        cluster.node("n3").gateway().push("/job/typo", "rows many\n");
        Browser browser = open(run, cluster.node("n1").gateway(), "/");

        // A page leaves out the refused pushes of a member that answers late, until it refreshes itself.
        browser.await(".jobs", "rows many");
        browser.await(".jobs", "backup_bytes 1,5");
        assertThat(browser.text(".jobs"))
                .containsSubsequence(
                        "typo",
                        "rows many",
                        "failing",
                        "backup",
                        "failing",
                        "invoices",
                        "Did not run.",
                        "overdue",
                        "every 24 h",
                        "cleanup",
                        "ok");
        browser.click(".states .failing");
        browser.awaitCount("tr.job", 2);
        browser.click("tr.job:nth-child(2) .job-name");
        browser.await("#rows", "backup_bytes 85.5 GiB");
        browser.click(".found a.bad");
        browser.awaitCount("tr.group", 1);
        browser.await("#rows", "backup_bytes 1,5");
        browser.click("a.details");
        browser.await(".times", "push_time_seconds 1");
        assertThat(URLDecoder.decode(browser.attribute("a.graph", "href"), StandardCharsets.UTF_8))
                .startsWith("https://prometheus.example/graph?g0.expr=backup_bytes{job=\"backup\",instance=\"db-2\"}&");

        browser.click("nav a[href=refused]");
        browser.await(".refused", "rows many");
        assertThat(browser.text(".refused")).containsSubsequence("127.0.0.1:", "n3", "backup_bytes 1,5", "n2");
        browser.click("nav a[href=docs]");
        browser.click(".manual a[href$='jobs.md']");
        browser.await(".manual", "It has missed a run");
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void showsRunsCausesAndSilentHosts(TestRun run) throws Exception {
        Gateway gateway =
                SampleJobs.startWithRuns(run, run.cluster().nodes(1)).leader().gateway();
        Browser browser = open(run, gateway, "/");

        assertThat(browser.text(".jobs"))
                .containsSubsequence(
                        "sync-prices",
                        "sync_success is 0",
                        "borg",
                        "exit code 2",
                        "13 ok, 2 failed",
                        "db-dump",
                        "Did not run.",
                        "14 ok, 1 missed")
                .containsSubsequence("updates", "1 of 6 overdue", "web-4")
                .containsSubsequence("report", "took 48 min, up from")
                .doesNotContain("Insufficient free space");
        browser.click("[data-key=output] summary");
        browser.await(".jobs", "Insufficient free space");

        for (String page : List.of("/", "/rules", "/group?job=db-dump")) {
            browser.asPhone(700);
            browser.go(gateway.url() + page);
            assertThat(browser.run("return document.documentElement.scrollWidth <= innerWidth"))
                    .as(page)
                    .isEqualTo(true);
            for (String theme : List.of("light", "dark")) {
                browser.theme(theme);
                browser.go(gateway.url() + page);
                assertThat(browser.violations()).as(page).isEmpty();
            }
        }
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void findsDeletesAndRestoresThreeHundredGroups(TestRun run) throws Exception {
        TestCluster cluster = SampleJobs.start(run, run.cluster().nodes(1), 600);
        cluster.cli().applyRules("access: [{user: '*', may: [scrape, delete]}]");
        Gateway gateway = cluster.leader().gateway();
        String before = gateway.scrapePushed().text();
        Browser browser = open(run, gateway, "/");

        browser.retype("#q", "instance=web-17");
        browser.await(".found", "3 of 604");
        browser.click("#rows a.label[href$=cleanup]");
        browser.await(".found", "1 of 604");
        browser.awaitScript();
        browser.retype("#q", "packages fleet-1");
        browser.await("[data-delete-all]", "Delete all 300");
        browser.click("[data-delete-all]");
        browser.type("dialog input", "300");
        browser.click("dialog .sure");
        browser.await("#toast", "300 groups deleted.");
        assertThat(gateway.scrapePushed().text()).doesNotContain("fleet-1").contains("fleet-0");
        browser.click("#toast a");
        browser.click("[data-restore]");

        browser.await("#toast", "300 groups restored.");
        assertThat(gateway.scrapePushed().text()).isEqualTo(before);
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void aFreshPushComesFirstButMovesNoRowUnderThePointer(TestRun run) throws Exception {
        Gateway gateway =
                SampleJobs.start(run, run.cluster().nodes(1), 60).leader().gateway();
        Browser browser = open(run, gateway, "/groups");
        browser.click("tr.group [data-open]");
        browser.await(".opening .series", "uploads");
        assertThat(browser.run("return getComputedStyle(document.querySelector('.series th')).position"))
                .isEqualTo("static");

        gateway.push("/job/zzz", "m 1\n");

        browser.await("#held", "The list has changed");
        assertThat(browser.text("tr.group")).contains("cleanup");
        browser.point(".brand");
        browser.await("tr.group", "zzz");
    }

    @Test
    void pagesStaySmallWithFiftyThousandGroups(TestRun run) throws Exception {
        Gateway gateway =
                SampleJobs.start(run, run.cluster().nodes(1), 50_000).leader().gateway();
        gateway.send("DELETE", "/api/v2/groups?search=job=fleet-7", "");

        for (String page : List.of("/", "/groups", "/?q=update+web-17", "/groups?q=job=fleet-100", "/trash")) {
            assertThat(gateway.get(page).text()).as(page).contains("fleet-").hasSizeLessThan(100_000);
        }
    }

    private static Browser open(TestRun run, Gateway gateway, String page) {
        Browser browser = Browser.open(run);
        browser.go(gateway.url() + page);
        browser.awaitScript();
        return browser;
    }
}
