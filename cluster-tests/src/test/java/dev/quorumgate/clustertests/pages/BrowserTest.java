package dev.quorumgate.clustertests.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.features.SampleJobs;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Browser;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/**
 * Goal: without a reload, the web UI of any node shows new pushes, and finds, expands and deletes groups. Text from
 * clients is always escaped.
 *
 * <p>Method: a real Chromium connects to a follower, while clients push to the other nodes.
 */
@ClusterTest
class BrowserTest {
    private static final String ROW = "tr.group";

    @Test
    void showsNewPushesWithoutReload(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Gateway pusher = cluster.leader().gateway();
        Browser browser = Browser.open(run);
        String node = cluster.followers().get(0).gateway().url();
        browser.navigateTo(node + "/groups");
        browser.awaitScriptReady();
        browser.awaitText("#first", node + "/metrics/job/some_job");

        pusher.push("/job/etl-a/zone/eu", "m 1\n");
        browser.awaitText("#rows", "job=\"etl-a\"");
        pusher.push("/job/etl-b", "# HELP n numbers\nn{x=\"1\"} 1\nn{x=\"2\"} 3\no 1\np 1\nq 1\nr 1\n");
        pusher.push("/job/report", "m 1\n");
        browser.awaitCount(ROW, 3);

        browser.click("tr.group:nth-of-type(2) [data-open]");
        browser.click("details[data-key=n] summary");
        browser.awaitText("details[data-key=n] .help", "numbers");
        browser.replaceText("#q", "etl-b");
        browser.awaitCount(ROW, 1);
        browser.type("#q", " typed on");
        browser.awaitCount(ROW, 0);
        browser.replaceText("#q", "job=~\"etl-.*\"");
        browser.awaitCount(ROW, 2);
        browser.click("details[data-key=n] summary");
        browser.click("details[data-key=n] summary");
        pusher.push("/job/etl-b", "# HELP n numbers\nn{x=\"1\"} 1\nn{x=\"2\"} 4711\no 1\np 1\nq 1\nr 1\n");

        browser.awaitText("details[data-key=n] .series", "4711");
        assertThat(browser.value("#q")).isEqualTo("job=~\"etl-.*\"");
        assertThat(browser.currentUrl()).contains("q=job");
        browser.reload();
        browser.awaitScriptReady();
        browser.awaitCount(ROW, 2);
        browser.awaitText(".opening", "4711");
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Test
    void failureShowsUnderPointerAndOnPhoneAndRetiringAsksOnce(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        gateway.get("/ping/job/backup/instance/a/0?expected_every=1d");
        gateway.get("/ping/job/backup/instance/b/0?expected_every=1d");
        Browser browser = Browser.open(run);
        browser.navigateTo(gateway.url() + "/job?name=backup");
        browser.awaitScriptReady();
        String lastCheck = browser.text("tr.check:last-child .who");

        browser.hover("tr.check:first-child .who");
        gateway.get("/ping/job/backup/" + lastCheck.replace('=', '/') + "/3?host=" + "long-host-name.".repeat(6));
        browser.runScript("document.dispatchEvent(new Event('visibilitychange'))"); // refreshes at once
        browser.awaitText("tr.check:has(.failing) .why", "exit code 3");
        assertThat(browser.text("h1")).contains("failing");
        assertThat(browser.text(".verdict")).contains("exit code 3");
        assertThat(browser.text(".history")).contains("exit code 3");

        browser.doubleClick(".actions [data-retire]");
        browser.awaitCount("dialog[open]", 1);
        browser.press(Keys.ESCAPE);
        browser.awaitCount("dialog", 0);
        browser.runScript("for (const button of document.querySelectorAll('[data-retire]')) button.click()");
        browser.awaitText("dialog h2", "Retire this check?");
        assertThat(browser.count("dialog")).isEqualTo(1);

        browser.emulatePhone(700);
        browser.navigateTo(gateway.url() + "/");
        assertThat(browser.runScript("""
                const [cell, reason] = ['.why', '.why .bad'].map(each => document.querySelector(each).getBoundingClientRect());
                return reason.right <= cell.right && reason.bottom <= cell.bottom && cell.right <= innerWidth
                """)).isEqualTo(true);
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Test
    void doubleClickDoesNotActOnRowThatMovesUnderPointer(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        for (String job : List.of("a", "b", "c")) {
            gateway.push("/job/" + job, "m 1\n");
            gateway.delete("/job/" + job);
        }
        Browser browser = Browser.open(run);
        browser.navigateTo(gateway.url() + "/trash");
        browser.awaitScriptReady();

        browser.doubleClick(".trash tr:first-child [data-restore]", () -> browser.awaitText("#toast", "restored"));
        browser.click(".trash tr:last-child [data-restore]");

        browser.awaitText(".found", "1 deleted group ");
        assertThat(gateway.scrapePushed().text())
                .contains("job=\"a\"", "job=\"c\"")
                .doesNotContain("job=\"b\"");

        browser.navigateTo(gateway.url() + "/groups");
        browser.awaitScriptReady();
        browser.doubleClick("tr.group [data-delete]", () -> browser.awaitCount("dialog[open]", 1));
        browser.doubleClick("dialog .sure", () -> browser.awaitText("#toast", "The group was deleted."));

        browser.awaitCount("dialog", 0);
        assertThat(browser.count(ROW)).isEqualTo(1);
    }

    @Tag("long")
    @Test
    void rendersEveryMetricType(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        SampleGroups.pushTo(cluster.leader().gateway());
        Browser browser = Browser.open(run);
        browser.navigateTo(cluster.followers().get(0).gateway().url() + "/groups?q=etl-orders+batch-01");
        browser.awaitScriptReady();

        browser.click("tr.group:first-of-type [data-open]");
        browser.awaitText(".opening", "job_rows_total");

        assertThat(browser.countVisible("[data-key=job_rows_total] .hbar")).isEqualTo(4);
        assertThat(browser.text("[data-key=job_rows_total] .series")).contains("table=\"orders\"", "182933");
        assertThat(browser.text("[data-key=job_stage_seconds] .parts")).contains("q 0.9", "1.31");
        assertThat(browser.count("[data-key=job_request_seconds] .chart rect")).isEqualTo(9);
        assertThat(browser.attribute("[data-key=job_request_seconds] .chart", "aria-label"))
                .contains("most observations, 410, are in 0.025 to 0.05");
        browser.click("[data-key=job_request_seconds] .buckets summary");
        browser.awaitText("[data-key=job_request_seconds] .parts", "≤ 0.005");
        browser.click("[data-key='/text'] summary");
        browser.awaitText(
                "[data-key='/text'] pre", "job_request_seconds_bucket{instance=\"batch-01\",job=\"etl-orders\"");
        browser.click("[data-key='/curl'] summary");
        browser.awaitText("[data-key='/curl']", "curl -X DELETE http://");

        browser.navigateTo(cluster.followers().get(0).gateway().url() + "/group?job=warehouse&instance=w1");
        browser.awaitText("[data-key=work_seconds] .moments", "native histogram, resolution 1 count 99 sum 311.25");
        assertThat(browser.count("[data-key=work_seconds] .chart rect")).isEqualTo(10);
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Tag("long")
    @Test
    void deletesGroupsOnlyIfConfirmedCountMatches(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags("--web.enable-admin-api").start();
        Gateway pusher = cluster.leader().gateway();
        for (int i = 0; i < 5; i++) {
            pusher.push("/job/etl/i/" + i, "m 1\n");
            pusher.push("/job/report/i/" + i, "m 1\n");
        }
        Browser browser = Browser.open(run);
        browser.navigateTo(cluster.followers().get(0).gateway().url() + "/groups?q=" + urlEncode("job=\"etl\""));
        browser.awaitScriptReady();

        browser.click("tr.group:first-of-type [data-delete]");
        browser.awaitText("dialog .subject", "i=\"4\"");
        browser.press(Keys.ESCAPE);
        browser.awaitCount("dialog", 0);
        assertThat(browser.count(ROW)).isEqualTo(5);
        browser.click("tr.group:first-of-type [data-delete]");
        browser.click("dialog .sure");
        browser.awaitText("#toast", "The group was deleted.");
        browser.awaitCount(ROW, 4);

        browser.click("[data-delete-all]");
        pusher.push("/job/etl/i/new", "m 1\n");
        assertThat(browser.countVisible("dialog .sure:disabled")).isEqualTo(1);
        browser.type("dialog input", "4");
        browser.click("dialog .sure");
        browser.awaitText("dialog .mistake", "5 groups match, which is not the expected count; nothing was deleted");
        browser.replaceText("dialog input", "5");
        browser.click("dialog .sure");
        browser.awaitText("#toast", "5 groups deleted.");
        browser.awaitText("#main", "No groups match");
        assertThat(pusher.scrapePushed().text()).doesNotContain("job=\"etl\"").contains("job=\"report\"");

        browser.navigateTo(cluster.followers().get(0).gateway().url() + "/groups");
        browser.awaitScriptReady();
        browser.click("[data-delete-all]");
        browser.type("dialog input", "5");
        browser.click("dialog .sure");
        browser.awaitText("#first", "No metrics yet");
        assertThat(pusher.scrapePushed().text()).isEmpty();
    }

    @Tag("long")
    @Test
    void deletesAndRestoresSeries(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        String specialCharacters = "<b>\\\"&+#\\\\</b>";
        gateway.push(
                "/job/web",
                "m{r=\"" + specialCharacters + "\"} 1\nm{r=\"" + specialCharacters
                        + "\",x=\"1\"} 2\nm{r=\"2\"} 3\nn{r=\"2\"} 4\no 5\n");
        String before = gateway.scrapePushed().text();
        Browser browser = Browser.open(run);
        browser.navigateTo(gateway.url() + "/group?job=web");
        browser.awaitScriptReady();
        assertThat(browser.accessibilityViolations()).isEmpty();

        browser.click("[data-key=m] tr:nth-of-type(2) [data-delete-series]");
        browser.awaitText("dialog .subject", "m r=\"<b>");
        browser.click("dialog .sure");
        browser.awaitText("#toast", "1 series deleted.");
        browser.awaitCount("[data-key=m] tbody tr", 2);

        browser.click("[data-key=o] [data-delete-metric]");
        browser.click("dialog .sure");
        browser.awaitCount("[data-key=o]", 0);
        browser.awaitCount("dialog", 0);

        browser.click("[data-key='/series'] summary");
        browser.type(".matching input", "{r=2}", Keys.ENTER);
        browser.awaitText("#toast", "a value in quotes");
        browser.replaceText(".matching input", "{r=\"2\"}");
        browser.click(".matching button");
        browser.awaitText("dialog h2", "Delete 2 series?");
        browser.type("dialog input", "2");
        browser.click("dialog .sure");
        browser.awaitText("#toast", "2 series deleted.");
        assertThat(gateway.scrapePushed().text()).contains("x=\"1\"} 2").doesNotContain("r=\"2\"");

        browser.click("#toast a");
        browser.awaitText(".trash", "2 series of m, n");
        browser.awaitScriptReady();
        browser.click(".trash tr:first-of-type [data-restore]");
        browser.awaitText("#toast", "2 series restored.");
        browser.click("[data-restore-all]");
        browser.click("dialog .sure");
        browser.awaitText("#main", "The trash is empty.");
        assertThat(gateway.scrapePushed().text()).isEqualTo(before);
    }

    @Tag("long")
    @Test
    void escapesMarkupInLabelsAndHelpText(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        List<String> hostile = List.of(
                "<script>window.hacked = 1</script>",
                "\"><img src=x onerror=\"window.hacked=1\">",
                "' onfocus='window.hacked=1' autofocus='",
                "`${window.hacked=1}` {{1}} \uD83D\uDE80\u202E\u0000",
                "v".repeat(10_240) + "<b>end</b>");
        for (String text : hostile) {
            String value = Base64.getUrlEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
            String escaped = text.replace("\\", "\\\\").replace("\"", "\\\"");
            assertThat(gateway.push(
                                    "/job/hostile/x@base64/" + value,
                                    "# HELP m " + text.replace("\\", "\\\\") + "\nm{y=\"" + escaped + "\"} 1\n")
                            .status())
                    .isEqualTo(200);
        }
        Browser browser = Browser.open(run);
        browser.navigateTo(gateway.url() + "/groups");
        browser.awaitScriptReady();

        for (int i = 1; i <= hostile.size(); i++) {
            browser.click("tr.group:nth-of-type(" + i + ") [data-open]");
            browser.awaitCount(".opening .series", 1);
            browser.click("tr.group:nth-of-type(" + i + ") [data-open]");
            browser.awaitCount(".opening", 0);
        }
        browser.replaceText("#q", "`" + hostile.get(1) + "`");
        browser.awaitCount(ROW, 1);

        assertThat(browser.text(ROW)).contains(hostile.get(1));
        browser.click("tr.group [data-delete]");
        browser.awaitText("dialog .subject", hostile.get(1));
        browser.press(Keys.ESCAPE);
        for (String text : hostile) {
            browser.navigateTo(gateway.url() + "/group?job=hostile&x=" + urlEncode(text));
            browser.awaitScriptReady();
            assertThat(browser.runScript("return document.querySelector('h1 .label:last-child .value').textContent"))
                    .isEqualTo("\"" + text.replace('\u0000', '\u2400') + "\"");
        }
        assertThat(browser.runScript("return window.hacked")).isNull();
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Tag("long")
    @Test
    void supportsKeyboardOnlyNavigation(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        gateway.push("/job/a", "m 1\n");
        gateway.push("/job/b", "m 1\n");
        Browser browser = Browser.open(run);
        browser.navigateTo(gateway.url() + "/groups");
        browser.awaitScriptReady();

        browser.press("/");
        browser.press("job=\"b\"");
        browser.awaitCount(ROW, 1);
        while (!Boolean.TRUE.equals(browser.runScript("return document.activeElement.hasAttribute('data-open')"))) {
            browser.press(Keys.TAB);
        }
        browser.press(Keys.ENTER);
        browser.awaitText(".opening", "m");
        assertThat(browser.attribute("[data-open]", "aria-expanded")).isEqualTo("true");
        while (!Boolean.TRUE.equals(browser.runScript("return document.activeElement.hasAttribute('data-delete')"))) {
            browser.press(Keys.TAB);
        }
        browser.press(Keys.ENTER);
        browser.awaitCount("dialog[open]", 1);
        browser.press(Keys.TAB, Keys.ENTER);

        browser.awaitText("#toast", "The group was deleted.");
        Await.until(
                "the focus is in the page although its button has gone",
                () -> "main".equals(browser.runScript("return document.activeElement.id")));
    }

    @Tag("long")
    @Test
    void groupsStayExpandedAcrossSearches(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        gateway.push("/job/a", "m 1\n");
        gateway.push("/job/b", "n 1\n");
        Browser browser = Browser.open(run);
        browser.navigateTo(gateway.url() + "/groups?q=job=a");
        browser.awaitScriptReady();
        browser.click("[data-open]");
        browser.awaitCount(".opening details[data-key=m]", 1);

        browser.navigateTo(gateway.url() + "/groups?q=job=b");
        browser.awaitScriptReady();
        browser.click("[data-open]");
        browser.awaitCount(".opening details[data-key=n]", 1);
        browser.replaceText("#q", "job=a");

        browser.awaitCount(".opening details[data-key=m]", 1);
        browser.awaitCount(".opening", 1);
    }

    @Tag("long")
    @Test
    void keepsContentWhenProxyReturnsErrorPage(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        gateway.push("/job/a", "m 1\n");
        Browser browser = Browser.open(run);
        browser.navigateTo(gateway.url() + "/groups");
        browser.awaitScriptReady();

        browser.runScript("window.fetch = async () => new Response('<h1>Bad gateway</h1>',"
                + " {status: 502, headers: {'Content-Type': 'text/html'}})");

        browser.awaitText("#unreachable", "instead of the node (502)");
        assertThat(browser.text("tr.group")).contains("job=\"a\"", "s ago").doesNotContain("NaN");
        browser.click("[data-open]");
        browser.awaitText(".opening", "Could not be opened");
    }

    @Tag("long")
    @Test
    void allPagesAreAccessibleAndFitPhoneScreen(TestRun run) throws Exception {
        Gateway gateway = SampleJobs.start(
                        run, run.cluster().flags("--web.prometheus-url=https://prometheus.example"), 0)
                .leader()
                .gateway();
        SampleGroups.pushTo(gateway);
        gateway.push("/job/" + "v".repeat(500), "m 1\n");
        gateway.delete("/job/cleanup/instance/web-17");
        Browser browser = Browser.open(run);
        browser.navigateTo(gateway.url() + "/groups?q=etl-orders");
        browser.click("[data-open]");
        browser.awaitText(".opening", "job_rows_total");
        List<String> findings = new ArrayList<>();

        for (String theme : List.of("light", "dark")) {
            browser.setTheme(theme);
            for (String page : List.of(
                    "/",
                    "/groups",
                    "/?q=backup",
                    "/job?name=backup",
                    "/job?name=nobody",
                    "/?q=x%3D",
                    "/group?job=backup-files&zone=eu",
                    "/group?job=etl-orders&instance=batch-01",
                    "/refused",
                    "/trash",
                    "/credentials",
                    "/cluster",
                    "/status",
                    "/docs")) {
                browser.navigateTo(gateway.url() + page);
                browser.awaitScriptReady();
                browser.accessibilityViolations()
                        .forEach(violation -> findings.add(theme + " " + page + " " + violation));
                if (Boolean.TRUE.equals(
                        browser.runScript("return document.documentElement.scrollWidth > innerWidth"))) {
                    findings.add(theme + " " + page + " is too wide");
                }
            }
            browser.emulatePhone(800);
        }

        assertThat(findings).isEmpty();
    }

    private static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Tag("long")
    @Test
    void searchLeavesLinkedRuleAndRestoreReportsOnlyListedGroups(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        Gateway gateway = cluster.leader().gateway();
        cluster.cli()
                .applyRules(IntStream.range(0, 120)
                        .mapToObj("  - {match: 'job=\"etl-%d\"', grace: 1h}\n"::formatted)
                        .collect(Collectors.joining("", "rules:\n", "")));
        for (String job : List.of("again", "a", "b")) {
            gateway.push("/job/" + job, "m 1\n");
            gateway.delete("/job/" + job);
        }
        gateway.push("/job/again", "m 2\n");
        Browser browser = Browser.open(run);

        browser.navigateTo(gateway.url() + "/rules?rule=120#rule-120");
        browser.awaitScriptReady();
        browser.replaceText("#q", "grace");
        browser.awaitCount("#rule-1", 1);

        browser.navigateTo(gateway.url() + "/trash");
        browser.awaitScriptReady();
        browser.click("[data-restore-all]");
        browser.click("dialog .sure");
        browser.awaitText("#toast", "2 groups restored");
        assertThat(browser.text("#toast")).doesNotContain("newer push");
    }
}
