package dev.quorumgate.clustertests.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.features.SampleJobs;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.harness.programs.Browser;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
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
    void showsAPushThatArrivesWhileThePageIsOpen(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Gateway pusher = cluster.leader().gateway();
        Browser browser = Browser.open(run);
        String node = cluster.followers().get(0).gateway().url();
        browser.go(node + "/groups");
        browser.awaitScript();
        browser.await("#first", node + "/metrics/job/some_job");

        pusher.push("/job/etl-a/zone/eu", "m 1\n");
        browser.await("#rows", "job=\"etl-a\"");
        pusher.push("/job/etl-b", "# HELP n numbers\nn{x=\"1\"} 1\nn{x=\"2\"} 3\no 1\np 1\nq 1\nr 1\n");
        pusher.push("/job/report", "m 1\n");
        browser.awaitCount(ROW, 3);

        browser.click("tr.group:nth-of-type(2) [data-open]");
        browser.click("details[data-key=n] summary");
        browser.await("details[data-key=n] .help", "numbers");
        browser.retype("#q", "etl-b");
        browser.awaitCount(ROW, 1);
        browser.type("#q", " typed on");
        browser.awaitCount(ROW, 0);
        browser.retype("#q", "job=~\"etl-.*\"");
        browser.awaitCount(ROW, 2);
        browser.click("details[data-key=n] summary");
        browser.click("details[data-key=n] summary");
        pusher.push("/job/etl-b", "# HELP n numbers\nn{x=\"1\"} 1\nn{x=\"2\"} 4711\no 1\np 1\nq 1\nr 1\n");

        browser.await("details[data-key=n] .series", "4711");
        assertThat(browser.value("#q")).isEqualTo("job=~\"etl-.*\"");
        assertThat(browser.address()).contains("q=job");
        browser.reload();
        browser.awaitScript();
        browser.awaitCount(ROW, 2);
        browser.await(".opening", "4711");
        assertThat(browser.complaints()).isEmpty();
    }

    @Tag("long")
    @Test
    void eachTypeOfMetricIsDrawn(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        SampleGroups.pushTo(cluster.leader().gateway());
        Browser browser = Browser.open(run);
        browser.go(cluster.followers().get(0).gateway().url() + "/groups?q=etl-orders+batch-01");
        browser.awaitScript();

        browser.click("tr.group:first-of-type [data-open]");
        browser.await(".opening", "job_rows_total");

        assertThat(browser.shown("[data-key=job_rows_total] .hbar")).isEqualTo(4);
        assertThat(browser.text("[data-key=job_rows_total] .series")).contains("table=\"orders\"", "182933");
        assertThat(browser.text("[data-key=job_stage_seconds] .parts")).contains("q 0.9", "1.31");
        assertThat(browser.count("[data-key=job_request_seconds] .chart rect")).isEqualTo(9);
        assertThat(browser.attribute("[data-key=job_request_seconds] .chart", "aria-label"))
                .contains("most observations, 410, are in 0.025 to 0.05");
        browser.click("[data-key=job_request_seconds] .buckets summary");
        browser.await("[data-key=job_request_seconds] .parts", "≤ 0.005");
        browser.click("[data-key='/text'] summary");
        browser.await("[data-key='/text'] pre", "job_request_seconds_bucket{instance=\"batch-01\",job=\"etl-orders\"");
        browser.click("[data-key='/curl'] summary");
        browser.await("[data-key='/curl']", "curl -X DELETE http://");

        browser.go(cluster.followers().get(0).gateway().url() + "/group?job=warehouse&instance=w1");
        browser.await("[data-key=work_seconds] .moments", "native histogram, resolution 1 count 99 sum 311.25");
        assertThat(browser.count("[data-key=work_seconds] .chart rect")).isEqualTo(10);
        assertThat(browser.complaints()).isEmpty();
    }

    @Tag("long")
    @Test
    void deletesOnlyWhatThePageShowed(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags("--web.enable-admin-api").start();
        Gateway pusher = cluster.leader().gateway();
        for (int i = 0; i < 5; i++) {
            pusher.push("/job/etl/i/" + i, "m 1\n");
            pusher.push("/job/report/i/" + i, "m 1\n");
        }
        Browser browser = Browser.open(run);
        browser.go(cluster.followers().get(0).gateway().url() + "/groups?q=" + encoded("job=\"etl\""));
        browser.awaitScript();

        browser.click("tr.group:first-of-type [data-delete]");
        browser.await("dialog .subject", "i=\"4\"");
        browser.press(Keys.ESCAPE);
        browser.awaitCount("dialog", 0);
        assertThat(browser.count(ROW)).isEqualTo(5);
        browser.click("tr.group:first-of-type [data-delete]");
        browser.click("dialog .sure");
        browser.await("#toast", "The group was deleted.");
        browser.awaitCount(ROW, 4);

        browser.click("[data-delete-all]");
        pusher.push("/job/etl/i/new", "m 1\n");
        assertThat(browser.shown("dialog .sure:disabled")).isEqualTo(1);
        browser.type("dialog input", "4");
        browser.click("dialog .sure");
        browser.await("dialog .mistake", "5 groups match, which is not the expected count; nothing was deleted");
        browser.retype("dialog input", "5");
        browser.click("dialog .sure");
        browser.await("#toast", "5 groups deleted.");
        browser.await("#main", "No groups match");
        assertThat(pusher.scrapePushed().text()).doesNotContain("job=\"etl\"").contains("job=\"report\"");

        browser.go(cluster.followers().get(0).gateway().url() + "/groups");
        browser.awaitScript();
        browser.click("[data-delete-all]");
        browser.type("dialog input", "5");
        browser.click("dialog .sure");
        browser.await("#first", "No metrics yet");
        assertThat(pusher.scrapePushed().text()).isEmpty();
    }

    @Tag("long")
    @Test
    void deletesSeriesAndUndoesIt(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        String odd = "<b>\\\"&+#\\\\</b>";
        gateway.push(
                "/job/web",
                "m{r=\"" + odd + "\"} 1\nm{r=\"" + odd + "\",x=\"1\"} 2\nm{r=\"2\"} 3\nn{r=\"2\"} 4\no 5\n");
        String before = gateway.scrapePushed().text();
        Browser browser = Browser.open(run);
        browser.go(gateway.url() + "/group?job=web");
        browser.awaitScript();
        assertThat(browser.violations()).isEmpty();

        browser.click("[data-key=m] tr:nth-of-type(2) [data-delete-series]");
        browser.await("dialog .subject", "m r=\"<b>");
        browser.click("dialog .sure");
        browser.await("#toast", "1 series deleted.");
        browser.awaitCount("[data-key=m] tbody tr", 2);

        browser.click("[data-key=o] [data-delete-metric]");
        browser.click("dialog .sure");
        browser.awaitCount("[data-key=o]", 0);
        browser.awaitCount("dialog", 0);

        browser.click("[data-key='/series'] summary");
        browser.type(".matching input", "{r=2}", Keys.ENTER);
        browser.await("#toast", "a value in quotes");
        browser.retype(".matching input", "{r=\"2\"}");
        browser.click(".matching button");
        browser.await("dialog h2", "Delete 2 series?");
        browser.type("dialog input", "2");
        browser.click("dialog .sure");
        browser.await("#toast", "2 series deleted.");
        assertThat(gateway.scrapePushed().text()).contains("x=\"1\"} 2").doesNotContain("r=\"2\"");

        browser.click("#toast a");
        browser.await(".trash", "2 series of m, n");
        browser.awaitScript();
        browser.click(".trash tr:first-of-type [data-restore]");
        browser.await("#toast", "2 series restored.");
        browser.click("[data-restore-all]");
        browser.click("dialog .sure");
        browser.await("#main", "The trash is empty.");
        assertThat(gateway.scrapePushed().text()).isEqualTo(before);
    }

    @Tag("long")
    @Test
    void showsHostileTextAsText(TestRun run) throws Exception {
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
        browser.go(gateway.url() + "/groups");
        browser.awaitScript();

        for (int i = 1; i <= hostile.size(); i++) {
            browser.click("tr.group:nth-of-type(" + i + ") [data-open]");
            browser.awaitCount(".opening .series", 1);
            browser.click("tr.group:nth-of-type(" + i + ") [data-open]");
            browser.awaitCount(".opening", 0);
        }
        browser.retype("#q", "`" + hostile.get(1) + "`");
        browser.awaitCount(ROW, 1);

        assertThat(browser.text(ROW)).contains(hostile.get(1));
        browser.click("tr.group [data-delete]");
        browser.await("dialog .subject", hostile.get(1));
        browser.press(Keys.ESCAPE);
        for (String text : hostile) {
            browser.go(gateway.url() + "/group?job=hostile&x=" + encoded(text));
            browser.awaitScript();
            assertThat(browser.run("return document.querySelector('h1 .label:last-child .value').textContent"))
                    .isEqualTo("\"" + text.replace('\u0000', '\u2400') + "\"");
        }
        assertThat(browser.run("return window.hacked")).isNull();
        assertThat(browser.complaints()).isEmpty();
    }

    @Tag("long")
    @Test
    void worksWithTheKeyboardAlone(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        gateway.push("/job/a", "m 1\n");
        gateway.push("/job/b", "m 1\n");
        Browser browser = Browser.open(run);
        browser.go(gateway.url() + "/groups");
        browser.awaitScript();

        browser.press("/");
        browser.press("job=\"b\"");
        browser.awaitCount(ROW, 1);
        while (!Boolean.TRUE.equals(browser.run("return document.activeElement.hasAttribute('data-open')"))) {
            browser.press(Keys.TAB);
        }
        browser.press(Keys.ENTER);
        browser.await(".opening", "m");
        assertThat(browser.attribute("[data-open]", "aria-expanded")).isEqualTo("true");
        while (!Boolean.TRUE.equals(browser.run("return document.activeElement.hasAttribute('data-delete')"))) {
            browser.press(Keys.TAB);
        }
        browser.press(Keys.ENTER);
        browser.awaitCount("dialog[open]", 1);
        browser.press(Keys.TAB, Keys.ENTER);

        browser.await("#toast", "The group was deleted.");
        Waiting.until(
                "the focus is in the page although its button has gone",
                () -> "main".equals(browser.run("return document.activeElement.id")));
    }

    @Tag("long")
    @Test
    void openedGroupsStayOpen(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        gateway.push("/job/a", "m 1\n");
        gateway.push("/job/b", "n 1\n");
        Browser browser = Browser.open(run);
        browser.go(gateway.url() + "/groups?q=job=a");
        browser.awaitScript();
        browser.click("[data-open]");
        browser.awaitCount(".opening details[data-key=m]", 1);

        browser.go(gateway.url() + "/groups?q=job=b");
        browser.awaitScript();
        browser.click("[data-open]");
        browser.awaitCount(".opening details[data-key=n]", 1);
        browser.retype("#q", "job=a");

        browser.awaitCount(".opening details[data-key=m]", 1);
        browser.awaitCount(".opening", 1);
    }

    @Tag("long")
    @Test
    void ignoresErrorPagesOfAProxy(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        gateway.push("/job/a", "m 1\n");
        Browser browser = Browser.open(run);
        browser.go(gateway.url() + "/groups");
        browser.awaitScript();

        browser.run("window.fetch = async () => new Response('<h1>Bad gateway</h1>',"
                + " {status: 502, headers: {'Content-Type': 'text/html'}})");

        browser.await("#unreachable", "instead of the node (502)");
        assertThat(browser.text("tr.group")).contains("job=\"a\"", "s ago").doesNotContain("NaN");
        browser.click("[data-open]");
        browser.await(".opening", "Could not be opened");
    }

    @Tag("long")
    @Test
    void allPagesAreAccessibleAndFitAPhone(TestRun run) throws Exception {
        Gateway gateway = SampleJobs.start(
                        run, run.cluster().flags("--web.prometheus-url=https://prometheus.example"), 0)
                .leader()
                .gateway();
        SampleGroups.pushTo(gateway);
        gateway.push("/job/" + "v".repeat(500), "m 1\n");
        gateway.delete("/job/cleanup/instance/web-17");
        Browser browser = Browser.open(run);
        browser.go(gateway.url() + "/groups?q=etl-orders");
        browser.click("[data-open]");
        browser.await(".opening", "job_rows_total");
        List<String> findings = new ArrayList<>();

        for (String theme : List.of("light", "dark")) {
            browser.theme(theme);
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
                    "/cluster",
                    "/status",
                    "/docs")) {
                browser.go(gateway.url() + page);
                browser.awaitScript();
                browser.violations().forEach(violation -> findings.add(theme + " " + page + " " + violation));
                if (Boolean.TRUE.equals(browser.run("return document.documentElement.scrollWidth > innerWidth"))) {
                    findings.add(theme + " " + page + " is too wide");
                }
            }
            browser.asPhone(800);
        }

        assertThat(findings).isEmpty();
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
