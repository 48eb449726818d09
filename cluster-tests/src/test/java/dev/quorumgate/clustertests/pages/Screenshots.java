package dev.quorumgate.clustertests.pages;

import dev.quorumgate.clustertests.features.SampleJobs;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Browser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Takes screenshots of each web UI page, at two widths and in both themes, for visual review. Run by
 * {@code scripts/screenshots}.
 */
final class Screenshots {
    private final Browser browser;
    private final Path directory;

    private Screenshots(Browser browser, Path directory) {
        this.browser = browser;
        this.directory = directory;
    }

    /**
     * Starts sample clusters and takes all screenshots.
     *
     * @param arguments the output directory, as the only argument
     */
    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        try (TestRun run = new TestRun(Path.of("screenshots"))) {
            TestCluster cluster = SampleJobs.startWithRuns(
                    run,
                    run.cluster().flags("--web.enable-admin-api", "--web.prometheus-url=https://prometheus.example"));
            ClusterNode viewedNode = cluster.followers().get(0);
            Screenshots screenshots = new Screenshots(Browser.open(run), directory);
            String url = viewedNode.gateway().url();
            screenshots.capturePage("runs", url + "/", "tr.job");
            screenshots.capturePage("rules", url + "/rules", ".rules");
            screenshots.capturePage("pinged", url + "/group?job=db-dump", ".family");
            SampleGroups.pushTo(cluster.leader().gateway());
            viewedNode.gateway().send("DELETE", "/api/v2/groups?search=job=~etl-(customers%7Cinvoices)", "");
            screenshots.capturePage("jobs", url + "/", "tr.job");
            screenshots.capturePage("job", url + "/job?name=borg", "tr.check");
            screenshots.capturePage("checks", url + "/job?name=updates", "tr.check");
            screenshots.capturePage("groups", url + "/groups", "tr.group");
            screenshots.capturePage("refused", url + "/refused", ".refused");
            screenshots.capturePage("trash", url + "/trash", ".trash");
            screenshots.capturePage("docs", url + "/docs?page=docs/jobs.md", ".manual");
            screenshots.capturePage("nothing", url + "/?q=nobody", ".empty");
            screenshots.capturePage("mistake", url + "/?q=job%3D", ".mistake");
            screenshots.capturePage("group", url + "/group?job=etl-orders&instance=batch-01", ".family");
            screenshots.capturePage("native", url + "/group?job=warehouse&instance=w1", ".family");
            screenshots.capturePage("failed", url + "/group?job=backup-files&zone=eu", ".family");
            screenshots.capturePage("missing", url + "/group?job=nobody", ".empty");
            screenshots.capturePage("cluster", url + "/cluster", ".members");
            screenshots.capturePage("status", url + "/status", ".pairs");
            screenshots.captureInteractions(url);
            cluster.followers().get(1).kill();
            screenshots.capturePage("dead-member", url + "/", "#health.warning");
            cluster.leader().kill();
            screenshots.capturePage("no-majority", url + "/cluster", ".notice.error:not([hidden])");
        }
        try (TestRun run = new TestRun(Path.of("screenshots-large"))) {
            Gateway gateway = SampleJobs.start(run, run.cluster().nodes(1).flags("--web.enable-admin-api"), 50_000)
                    .leader()
                    .gateway();
            Screenshots screenshots = new Screenshots(Browser.open(run), directory);
            screenshots.capturePage("large", gateway.url() + "/", "tr.job");
            screenshots.capturePage("large-search", gateway.url() + "/groups?q=instance=web-17", "tr.group");
            gateway.send("PUT", "/api/v1/admin/wipe", "");
            screenshots.capturePage("first", gateway.url() + "/", ".first");
        }
        System.out.println("screenshots are in " + directory);
    }

    private void capturePage(String name, String url, String readySelector) throws IOException {
        for (String theme : List.of("light", "dark")) {
            for (String width : List.of("desktop", "phone")) {
                IntConsumer resize = width.equals("phone") ? browser::emulatePhone : browser::emulateDesktop;
                resize.accept(700);
                browser.navigateTo(url);
                browser.setTheme(theme);
                browser.navigateTo(url);
                browser.awaitScriptReady();
                Await.until(readySelector, () -> browser.countVisible(readySelector) > 0);
                // Resize the window to capture the whole page.
                Object height = browser.runScript("return document.documentElement.scrollHeight");
                resize.accept(Math.min(3000, Integer.parseInt(String.valueOf(height)) + 140));
                browser.saveScreenshot(directory.resolve(name + "-" + width + "-" + theme + ".png"));
            }
        }
    }

    /** Takes screenshots of an expanded group and of the deletion confirmation dialog. */
    private void captureInteractions(String url) throws IOException {
        for (String theme : List.of("light", "dark")) {
            browser.emulateDesktop(1100);
            browser.setTheme(theme);
            browser.navigateTo(url + "/groups?q=etl");
            browser.awaitScriptReady();
            browser.click("tr.group:nth-of-type(2) [data-open]");
            browser.awaitText(".opening", "job_rows_total");
            browser.saveScreenshot(directory.resolve("opened-desktop-" + theme + ".png"));
            browser.click("tr.group:nth-of-type(2) [data-open]");
            browser.navigateTo(url + "/groups?q=job%3D~%22etl.*%22");
            browser.awaitScriptReady();
            browser.click("[data-delete-all]");
            browser.awaitCount("dialog[open]", 1);
            browser.saveScreenshot(directory.resolve("question-desktop-" + theme + ".png"));
        }
    }
}
