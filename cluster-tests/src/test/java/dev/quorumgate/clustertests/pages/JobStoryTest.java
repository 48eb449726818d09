package dev.quorumgate.clustertests.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Browser;
import dev.quorumgate.clustertests.harness.shipped.Wrapper;
import dev.quorumgate.clustertests.wiring.InProcessCli;
import org.junit.jupiter.api.Test;

/** Goal: in Chromium, one wrapped job goes through a failure, a rerun, a pause and the retirement of its host. */
@ClusterTest
class JobStoryTest {
    private static final String OPTIONS = " --every 1d --label instance=web-3";

    @Test
    void followsAWrappedJob(TestRun run) throws Exception {
        ClusterNode node = run.cluster().startSingle("n1");
        InProcessCli.of(node).applyRules(run, "access: [{user: '*', may: admin}]");
        String url = node.gateway().url();
        Wrapper.run(url, "certs" + OPTIONS, "true");
        Wrapper.run(url, "backup --every 1d --label instance=web-1", "true");
        Wrapper.run(url, "backup" + OPTIONS, "echo disk full >&2; exit 2");
        Browser browser = Browser.open(run);
        browser.navigateTo(url + "/");

        browser.click(".states .problem");
        browser.awaitCount("tr.job", 1);
        browser.click(".job-name");
        browser.awaitText(".verdict", "disk full");
        browser.awaitScriptReady();

        Wrapper.run(url, "backup" + OPTIONS, "true");
        browser.awaitText("h1", "ok");
        browser.click("#failures summary");
        browser.awaitText("#failures", "disk full");
        assertThat(browser.text(".checks")).contains("Usually takes");

        browser.click(".actions [data-pause]");
        browser.replaceText("dialog [name=for]", "soon");
        browser.click("dialog .sure");
        browser.awaitText("dialog .mistake", "a pause needs a duration");
        browser.replaceText("dialog [name=for]", "3d");
        browser.type("dialog [name=note]", "new disks");
        browser.click("dialog .sure");
        browser.awaitText(".verdict", "new disks");
        Wrapper.run(url, "backup" + OPTIONS, "exit 7");
        browser.awaitText(".verdict", "exit code 7");
        assertThat(browser.text("h1")).contains("paused");
        browser.click(".actions [data-resume]");
        browser.awaitText("h1", "failing");

        browser.click("[data-retire-host]");
        browser.awaitText("dialog .text", "in these jobs: backup, certs");
        browser.click("dialog .sure");
        browser.awaitText("h1", "ok");
        assertThat(node.gateway().scrapePushed().text()).contains("web-1").doesNotContain("web-3");
        browser.click("#toast button");
        browser.awaitText("h1", "failing");
        assertThat(browser.text("#failures")).containsSubsequence("exit code 7", "exit code 2");
    }
}
