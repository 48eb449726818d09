package dev.quorumgate.clustertests.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Browser;
import dev.quorumgate.clustertests.harness.proxy.PrefixStrippingProxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: the web UI works under a route prefix, behind a proxy that strips a path, with basic auth, and without
 * JavaScript.
 */
@ClusterTest
class ProxiedPagesTest {
    /** A web configuration with the user alice, whose password is "secret". */
    private static final String WEB_CONFIG = """
            basic_auth_users:
              alice: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2
            """;

    @Tag("long")
    @Test
    void worksBehindProxyThatStripsPathPrefix(TestRun run) throws Exception {
        NodeAddress address = startNode(run, List.of("--web.route-prefix=/inside"));
        PrefixStrippingProxy proxy = PrefixStrippingProxy.start(run, "/some/where", address.httpUri() + "/inside");
        Browser browser = Browser.open(run);

        browser.navigateTo(proxy.url() + "/groups");
        browser.awaitScriptReady();
        browser.awaitText("#first", "curl --data-binary @- " + proxy.url() + "/metrics/job/some_job");
        String host = proxy.url().replaceFirst("http://([^/]+).*", "$1");
        browser.awaitText("#first", "metrics_path: /some/where/metrics");
        browser.awaitText("#first", "targets: [\"" + host + "\"]");
        browser.awaitText("#first", ".address(\"" + host + "/some/where\").job");
        Shell.runChecked(List.of("curl", "-sf", "--data-binary", "m 1\n", proxy.url() + "/metrics/job/a/zone/eu"));
        browser.awaitCount("tr.group", 1);
        browser.click("a.details");
        browser.awaitText(".family", "m");
        browser.click(".bar nav a[href=cluster]");
        browser.awaitText(".members", "ready");
        browser.click(".bar nav a[href=status]");
        browser.awaitText("#main", "Data directory");
        browser.click(".bar nav a[href=groups]");
        browser.awaitScriptReady();
        browser.click("tr.group [data-delete]");
        browser.click("dialog .sure");

        browser.awaitText("#first", "No metrics yet");
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Tag("long")
    @Test
    void requiresBasicAuthLoginOnlyOnce(TestRun run) throws Exception {
        Path config = Files.writeString(run.directory("web").resolve("web.yml"), WEB_CONFIG);
        NodeAddress address = startNode(run, List.of("--web.config.file=" + config));
        String anonymousUrl = address.httpUri().toString();
        String url = anonymousUrl.replace("http://", "http://alice:secret@");
        Shell.runChecked(List.of("curl", "-sf", "--data-binary", "m 1\n", url + "/metrics/job/a"));
        Browser browser = Browser.open(run);

        browser.navigateTo(anonymousUrl + "/groups");
        assertThat(browser.count("tr.group")).isZero();
        browser.navigateTo(url + "/groups");
        browser.awaitScriptReady();
        browser.click("[data-open]");
        browser.awaitText(".opening", "m");
        browser.click("tr.group [data-delete]");
        browser.click("dialog .sure");

        browser.awaitText("#toast", "The group was deleted.");
    }

    @Tag("long")
    @Test
    void keepsLoginOnPagesThatAskForNoPassword(TestRun run) throws Exception {
        Path config = Files.writeString(run.directory("web").resolve("web.yml"), WEB_CONFIG);
        Path rules = Files.writeString(
                run.directory("rules").resolve("rules.yml"),
                "access: [{user: (anonymous), may: scrape}, {user: alice, may: admin}]");
        String url = startNode(run, List.of("--web.config.file=" + config, "--rules.file=" + rules))
                .httpUri()
                .toString();
        Await.until(
                "the rules apply",
                () -> Shell.run(List.of("curl", "-sf", url + "/rules")).succeeded());
        Browser browser = Browser.open(run);

        browser.navigateTo(url + "/rules");
        browser.awaitText(".bar nav a[href=login]", "Log in");
        browser.navigateTo(url.replace("http://", "http://alice:secret@") + "/login");
        browser.navigateTo(url + "/rules");

        browser.awaitText("table[data-key=access]", "alice");
    }

    @Tag("long")
    @Test
    void isReadableWithoutJavaScript(TestRun run) throws Exception {
        NodeAddress address = startNode(run, List.of());
        String url = address.httpUri().toString();
        Shell.runChecked(List.of("curl", "-sf", "--data-binary", "m 1\n", url + "/metrics/job/a/zone/eu"));
        Shell.runChecked(List.of("curl", "-sf", "--data-binary", "m 1\n", url + "/metrics/job/b"));
        Browser browser = Browser.openWithoutJavaScript(run);

        browser.navigateTo(url + "/groups");
        assertThat(browser.count("html[data-ready]")).isZero();
        assertThat(browser.countVisible("[data-script]")).isZero();
        browser.type("#q", "zone=\"eu\"");
        browser.click(".search button");
        browser.awaitCount("tr.group", 1);
        browser.click("a.details");

        browser.awaitText("details[data-key=m]", "1");
    }

    /** Starts a single node, waits until it is ready, and returns its address. */
    private static NodeAddress startNode(TestRun run, List<String> flags) throws Exception {
        NodeAddress address = NodeAddress.onLoopback();
        run.newNode(
                        "n1",
                        Stream.concat(
                                        Stream.of(
                                                "--web.listen-address=" + address.http(),
                                                "--cluster.listen-address=" + address.raft(),
                                                "--admin.listen-address=" + address.admin(),
                                                "--storage.path=" + run.directory("data"),
                                                "--web.public-health"),
                                        flags.stream())
                                .toList())
                .start();
        String prefix = flags.stream()
                .filter(flag -> flag.startsWith("--web.route-prefix="))
                .map(flag -> flag.substring(flag.indexOf('=') + 1))
                .findFirst()
                .orElse("");
        Await.until(
                "the node is ready",
                () -> Shell.run(List.of("curl", "-sf", address.httpUri() + prefix + "/-/ready"))
                        .succeeded());
        return address;
    }
}
