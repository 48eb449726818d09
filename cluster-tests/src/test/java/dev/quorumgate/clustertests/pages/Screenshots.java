package dev.quorumgate.clustertests.pages;

import dev.quorumgate.clustertests.features.SampleJobs;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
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
            ClusterNode shown = cluster.followers().get(0);
            Screenshots screenshots = new Screenshots(Browser.open(run), directory);
            String url = shown.gateway().url();
            screenshots.take("runs", url + "/", "tr.job");
            screenshots.take("rules", url + "/rules", ".rules");
            screenshots.take("pinged", url + "/group?job=db-dump", ".family");
            SampleGroups.pushTo(cluster.leader().gateway());
            shown.gateway().send("DELETE", "/api/v2/groups?search=job=~etl-(customers%7Cinvoices)", "");
            screenshots.take("jobs", url + "/", "tr.job");
            screenshots.take("job", url + "/job?name=borg", "tr.check");
            screenshots.take("checks", url + "/job?name=updates", "tr.check");
            screenshots.take("groups", url + "/groups", "tr.group");
            screenshots.take("refused", url + "/refused", ".refused");
            screenshots.take("trash", url + "/trash", ".trash");
            screenshots.take("docs", url + "/docs?page=docs/jobs.md", ".manual");
            screenshots.take("nothing", url + "/?q=nobody", ".empty");
            screenshots.take("mistake", url + "/?q=job%3D", ".mistake");
            screenshots.take("group", url + "/group?job=etl-orders&instance=batch-01", ".family");
            screenshots.take("native", url + "/group?job=warehouse&instance=w1", ".family");
            screenshots.take("failed", url + "/group?job=backup-files&zone=eu", ".family");
            screenshots.take("missing", url + "/group?job=nobody", ".empty");
            screenshots.take("cluster", url + "/cluster", ".members");
            screenshots.take("status", url + "/status", ".pairs");
            screenshots.takeActed(url);
            cluster.followers().get(1).kill();
            screenshots.take("dead-member", url + "/", "#health.warning");
            cluster.leader().kill();
            screenshots.take("no-majority", url + "/cluster", ".notice.error:not([hidden])");
        }
        try (TestRun run = new TestRun(Path.of("screenshots-large"))) {
            Gateway gateway = SampleJobs.start(run, run.cluster().nodes(1).flags("--web.enable-admin-api"), 50_000)
                    .leader()
                    .gateway();
            Screenshots screenshots = new Screenshots(Browser.open(run), directory);
            screenshots.take("large", gateway.url() + "/", "tr.job");
            screenshots.take("large-search", gateway.url() + "/groups?q=instance=web-17", "tr.group");
            gateway.send("PUT", "/api/v1/admin/wipe", "");
            screenshots.take("first", gateway.url() + "/", ".first");
        }
        System.out.println("screenshots are in " + directory);
    }

    private void take(String name, String url, String awaited) throws IOException {
        for (String theme : List.of("light", "dark")) {
            for (String width : List.of("desktop", "phone")) {
                IntConsumer resize = width.equals("phone") ? browser::asPhone : browser::asDesktop;
                resize.accept(700);
                browser.go(url);
                browser.theme(theme);
                browser.go(url);
                browser.awaitScript();
                Waiting.until(awaited, () -> browser.shown(awaited) > 0);
                // Resize the window to capture the whole page.
                Object height = browser.run("return document.documentElement.scrollHeight");
                resize.accept(Math.min(3000, Integer.parseInt(String.valueOf(height)) + 140));
                browser.picture(directory.resolve(name + "-" + width + "-" + theme + ".png"));
            }
        }
    }

    /** Takes screenshots of an expanded group and of the deletion confirmation dialog. */
    private void takeActed(String url) throws IOException {
        for (String theme : List.of("light", "dark")) {
            browser.asDesktop(1100);
            browser.theme(theme);
            browser.go(url + "/groups?q=etl");
            browser.awaitScript();
            browser.click("tr.group:nth-of-type(2) [data-open]");
            browser.await(".opening", "job_rows_total");
            browser.picture(directory.resolve("opened-desktop-" + theme + ".png"));
            browser.click("tr.group:nth-of-type(2) [data-open]");
            browser.go(url + "/groups?q=job%3D~%22etl.*%22");
            browser.awaitScript();
            browser.click("[data-delete-all]");
            browser.awaitCount("dialog[open]", 1);
            browser.picture(directory.resolve("question-desktop-" + theme + ".png"));
        }
    }
}
