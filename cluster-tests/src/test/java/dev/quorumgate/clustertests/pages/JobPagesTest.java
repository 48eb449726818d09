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
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: in Chromium, the web UI shows which jobs are overdue, which are failing and why, and what each job reported.
 * Deletions can be undone.
 */
@Tag("long")
@ClusterTest
class JobPagesTest {
    @Test
    void navigatesFromFailingJobToGroupsRefusedPushesAndDocs(TestRun run) throws Exception {
        TestCluster cluster =
                SampleJobs.start(run, run.cluster().flags("--web.prometheus-url=https://prometheus.example"), 0);
        cluster.cli().applyRules("access: [{user: '*', may: admin}]");
        cluster.node("n2").gateway().push("/job/backup/instance/db-2", "backup_bytes 1,5\n");
        cluster.node("n3").gateway().push("/job/typo", "rows many\n");
        Browser browser = openPage(run, cluster.node("n1").gateway(), "/");

        // The page omits the refused pushes of a slow member until its next automatic refresh.
        browser.awaitText(".jobs", "rows many");
        browser.awaitText(".jobs", "backup_bytes 1,5");
        assertThat(browser.text(".jobs"))
                .containsSubsequence(
                        "typo",
                        "failing",
                        "rows many",
                        "backup",
                        "failing",
                        "invoices",
                        "overdue",
                        "learned",
                        "Did not run.",
                        "every 24 h",
                        "cleanup",
                        "ok");
        browser.click(".states .failing");
        browser.awaitCount("tr.job", 2);
        browser.click("tr.job:nth-child(2) .job-name");
        browser.click(".actions a");
        browser.awaitText("#rows", "backup_bytes 85.5 GiB");
        browser.click(".found a.bad");
        browser.awaitCount("tr.group", 1);
        browser.awaitText("#rows", "backup_bytes 1,5");
        browser.click("a.details");
        browser.awaitText(".times", "push_time_seconds 1");
        assertThat(URLDecoder.decode(browser.attribute("a.graph", "href"), StandardCharsets.UTF_8))
                .startsWith("https://prometheus.example/graph?g0.expr=backup_bytes{job=\"backup\",instance=\"db-2\"}&");

        browser.click("nav a[href=refused]");
        browser.awaitText(".refused", "rows many");
        assertThat(browser.text(".refused")).containsSubsequence("127.0.0.1:", "n3", "backup_bytes 1,5", "n2");
        browser.click("nav a[href=docs]");
        browser.click(".manual a[href$='jobs.md']");
        browser.awaitText(".documentation nav [aria-current]", "Monitor jobs");
        browser.awaitScriptReady();
        browser.click(".manual [data-copy]");
        browser.awaitText("#toast", "Copied.");
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Test
    void showsRunHistoryFailureCausesAndOverdueHosts(TestRun run) throws Exception {
        Gateway gateway =
                SampleJobs.startWithRuns(run, run.cluster().nodes(1)).leader().gateway();
        Browser browser = openPage(run, gateway, "/");

        assertThat(browser.text(".jobs"))
                .containsSubsequence(
                        "sync-prices", "sync_success is 0", "borg", "exit code 2", "db-dump", "Did not run.")
                .containsSubsequence("updates", "1 of 6 overdue", "web-4")
                .containsSubsequence("report", "took 48 min, up from")
                .doesNotContain("Insufficient free space");
        browser.setTimeZone("Asia/Tokyo");
        browser.click(".job-name[href$=borg]");
        browser.awaitText(".verdict", "Insufficient free space");
        browser.awaitText(".history", "Asia/Tokyo");
        browser.awaitText("[data-key=runs]", "13 ok, 2 failed");
        assertThat(browser.text(".history time"))
                .contains(Instant.parse(browser.attribute(".history time", "datetime"))
                        .atZone(ZoneId.of("Asia/Tokyo"))
                        .toLocalTime()
                        .toString());
        browser.click("[data-key=output] summary");
        browser.hover(".brand");
        gateway.get("/ping/job/borg/0");
        browser.awaitText("h1", "ok");
        browser.awaitText(".failures", "Insufficient free space");

        for (String page : List.of("/", "/job?name=sync-prices", "/job?name=updates", "/rules", "/group?job=db-dump")) {
            browser.emulatePhone(700);
            browser.navigateTo(gateway.url() + page);
            assertThat(browser.runScript("return document.documentElement.scrollWidth <= innerWidth"))
                    .as(page)
                    .isEqualTo(true);
            for (String theme : List.of("light", "dark")) {
                browser.setTheme(theme);
                browser.navigateTo(gateway.url() + page);
                assertThat(browser.accessibilityViolations()).as(page).isEmpty();
            }
        }
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Test
    void fifteenFailingJobsFitOnOneScreen(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        for (int i = 1; i <= 15; i++) {
            gateway.send("POST", "/ping/job/" + "long-name-".repeat(i) + "/instance/web-" + i + "/1", "disk full");
        }
        Browser browser = openPage(run, gateway, "/");
        String rows = "const rows = [...document.querySelectorAll('tr.job')].map(row => row.getBoundingClientRect());";

        assertThat(browser.runScript(rows + "return rows[14].bottom < 650")).isEqualTo(true);
        assertThat(browser.runScript(rows + "return new Set(rows.map(row => row.height)).size"))
                .isEqualTo(1L);
        assertThat(browser.text()).doesNotContain("Healthy");
    }

    @Test
    void longJobNameDoesNotClipDetailsAndListIsSortable(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        gateway.get("/ping/job/" + "archive-".repeat(20));
        gateway.get("/ping/job/dump/instance/db-17.example.org/3");
        Browser browser = openPage(run, gateway, "/");
        String details = "const cell = document.querySelector('.why'); return ";

        assertThat(browser.runScript(details + "cell.scrollWidth - cell.clientWidth"))
                .isEqualTo(0L);
        assertThat(browser.runScript(details + "cell.innerText"))
                .asString()
                .startsWith("exit code 3 · instance=db-17.example.org");
        browser.click("thead .who a");
        browser.awaitText("tr.job:first-child", "archive-");
    }

    @Test
    void showsFullJobNameAndTailOfRunOutput(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        cluster.cli().applyRules("access: [{user: '*', may: admin}]");
        Gateway gateway = cluster.leader().gateway();
        gateway.send(
                "POST",
                "/ping/job/warehouse-nightly-export-customer-orders/team/data/1",
                "copying\n".repeat(200) + "disk full");
        Browser browser = openPage(run, gateway, "/");

        assertThat(browser.runScript(
                        "const name = document.querySelector('.job-name'); return name.scrollWidth - name.clientWidth"))
                .isEqualTo(0L);
        browser.click(".job-name");
        browser.click(".history summary");
        browser.click(".failures summary");
        assertThat(browser.runScript("""
                return [...document.querySelectorAll('.output')].map(output => {
                  const [box, text] = [output, output.firstChild].map(each => each.getBoundingClientRect());
                  return text.top < box.top && text.bottom <= box.bottom;
                })
                """)).isEqualTo(List.of(true, true, true));
    }

    @Test
    void retiresCheckAndJobAndUndoesJobRetirement(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        gateway.get("/ping/job/backup/instance/new/0?expected_every=1d");
        gateway.get("/ping/job/backup/instance/old/1");
        Browser browser = openPage(run, gateway, "/job?name=backup");

        browser.click("tr.check [data-retire]");
        browser.awaitText("dialog .subject", "instance=\"old\"");
        browser.awaitText("dialog .text", "It has 1 group.");
        browser.click("dialog .sure");
        browser.awaitText("#toast", "The check was retired.");
        browser.awaitText("h1", "ok");
        browser.click(".actions [data-retire]");
        browser.click("dialog .sure");
        browser.awaitText("#toast", "The job was retired.");
        browser.awaitText("h1", "No such job");
        browser.click("#toast button");
        browser.awaitText("#toast", "1 group restored.");

        assertThat(browser.text(".checks")).contains("instance=new", "every 1d").doesNotContain("instance=old");
    }

    @Test
    void findsDeletesAndRestoresThreeHundredGroups(TestRun run) throws Exception {
        TestCluster cluster = SampleJobs.start(run, run.cluster().nodes(1), 600);
        cluster.cli().applyRules("access: [{user: '*', may: [scrape, delete]}]");
        Gateway gateway = cluster.leader().gateway();
        String before = gateway.scrapePushed().text();
        Browser browser = openPage(run, gateway, "/");

        browser.replaceText("#q", "instance=web-17");
        browser.awaitText(".found", "3 jobs found");
        browser.click("#to-groups");
        browser.awaitText(".found", "3 of 604");
        browser.click("#rows a.label[href$=cleanup]");
        browser.awaitText(".found", "1 of 604");
        browser.awaitScriptReady();
        browser.replaceText("#q", "packages fleet-1");
        browser.awaitText("[data-delete-all]", "Delete all 300");
        browser.click("[data-delete-all]");
        browser.type("dialog input", "300");
        browser.click("dialog .sure");
        browser.awaitText("#toast", "300 groups deleted.");
        assertThat(gateway.scrapePushed().text()).doesNotContain("fleet-1").contains("fleet-0");
        browser.click("#toast a");
        browser.click("[data-restore]");

        browser.awaitText("#toast", "300 groups restored.");
        assertThat(gateway.scrapePushed().text()).isEqualTo(before);
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Test
    void newGroupAppearsFirstOnlyAfterPointerLeavesList(TestRun run) throws Exception {
        Gateway gateway =
                SampleJobs.start(run, run.cluster().nodes(1), 60).leader().gateway();
        Browser browser = openPage(run, gateway, "/groups");
        browser.click("tr.group [data-open]");
        browser.awaitText(".opening .series", "uploads");
        assertThat(browser.runScript("return getComputedStyle(document.querySelector('.series th')).position"))
                .isEqualTo("static");

        gateway.push("/job/zzz", "m 1\n");

        browser.awaitText("#held", "The list has changed");
        assertThat(browser.text("tr.group")).contains("cleanup");
        browser.hover(".brand");
        browser.awaitText("tr.group", "zzz");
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

    private static Browser openPage(TestRun run, Gateway gateway, String page) {
        Browser browser = Browser.open(run);
        browser.navigateTo(gateway.url() + page);
        browser.awaitScriptReady();
        return browser;
    }
}
