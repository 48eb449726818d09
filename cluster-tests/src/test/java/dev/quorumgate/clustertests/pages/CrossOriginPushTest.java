package dev.quorumgate.clustertests.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Browser;
import dev.quorumgate.clustertests.harness.proxy.EmptySite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a cross-origin push from a browser is counted if and only if the page sees a success, and cross-origin
 * deletions are blocked.
 *
 * <p>Method: a real Chromium opens three sites. {@code --web.cors.origin} matches the first exactly, the second by
 * wildcard, and the third not at all.
 */
@ClusterTest
class CrossOriginPushTest {
    private static final String CLICK = "# TYPE clicks_total counter\nclicks_total 1\n";
    private static final String FAILED = "TypeError";

    /** A web configuration with the user alice, whose password is "secret". */
    private static final String USERS =
            "basic_auth_users: {alice: $2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge}";

    @Tag("long")
    @Test
    void allowedOriginCanPushButCannotDelete(TestRun run) throws Exception {
        String exactOrigin = EmptySite.start(run);
        String wildcardOrigin = EmptySite.start(run);
        String deniedOrigin = EmptySite.start(run);
        Path webConfig =
                Files.writeString(run.directory("web").resolve("web.yml"), "http_server_config: {http2: true}");
        TestCluster cluster = run.cluster()
                .nodes(1)
                .flags(
                        "--web.cors.origin=" + exactOrigin + "|" + wildcardOrigin.replace("127.0.0.1", ".*"),
                        "--web.config.file=" + webConfig)
                .start();
        cluster.cli().applyRules("rules: [{match: '{}', aggregate: true}]");
        Gateway node = cluster.leader().gateway();
        String group = node.url() + "/metrics/job/shop";
        String withPassword = node.url().replace("//", "//alice:secret@");
        Browser browser = Browser.open(run);

        browser.navigateTo(exactOrigin);
        String put = "method: 'PUT', headers: {'Idempotency-Key': 'k1'}";
        assertThat(fetch(browser, group, "method: 'POST'")).isEqualTo("200");
        assertThat(fetch(browser, group, put)).isEqualTo("200");
        assertThat(fetch(browser, group, put)).startsWith("200 a push with this Idempotency-Key was added before");
        assertThat(fetch(browser, group, "method: 'POST', body: 'm one\\n'")).isEqualTo("400");
        assertThat(fetch(browser, group, "method: 'DELETE'")).isEqualTo(FAILED);
        assertThat(fetch(browser, node.url() + "/api/v1/metrics", "body: null")).isEqualTo("200");
        assertClickCount(withPassword, 2);
        browser.runScript("navigator.sendBeacon(arguments[0], arguments[1])", group, CLICK);
        Await.untilAsserted("the beacon is counted", () -> assertClickCount(withPassword, 3));

        browser.navigateTo(deniedOrigin);
        assertThat(fetch(browser, group, "method: 'POST'")).isEqualTo(FAILED);
        assertThat(fetch(browser, group, put.replace("k1", "k2"))).isEqualTo(FAILED);
        assertThat(fetch(browser, node.url() + "/api/v1/metrics", "body: null")).isEqualTo(FAILED);
        assertClickCount(withPassword, 3);

        Files.writeString(webConfig, USERS);
        Await.until("the node asks for a password", () -> node.scrape().status() == 401);
        browser.navigateTo(withPassword + "/"); // the browser now caches the credentials

        browser.navigateTo(wildcardOrigin);
        String explicitAuth = "method: 'PUT', headers: {Authorization: 'Basic ' + btoa('alice:secret')}";
        assertThat(fetch(browser, group, "method: 'PUT'")).isEqualTo("401");
        assertThat(fetch(browser, group, "method: 'PUT', credentials: 'include'"))
                .isEqualTo(FAILED);
        assertThat(fetch(browser, group, "method: 'POST', credentials: 'include'"))
                .isEqualTo(FAILED);
        assertThat(fetch(browser, group, explicitAuth)).isEqualTo("200");
        assertClickCount(withPassword, 4);

        browser.navigateTo(exactOrigin);
        assertThat(fetch(browser, group, "method: 'POST', credentials: 'include'"))
                .isEqualTo("200");
        assertClickCount(withPassword, 5);

        String keepalive =
                "method: 'POST', credentials: 'include', keepalive: true, referrerPolicy: 'no-referrer', headers: {'Idempotency-Key': 'k3'}";
        assertThat(fetch(browser, group, keepalive)).isEqualTo("200");
        assertThat(fetch(browser, group, keepalive)).startsWith("200 a push with this Idempotency-Key");
        browser.runScript(
                "addEventListener('pagehide', () => fetch(arguments[0], {body: arguments[1], "
                        + keepalive.replace("k3", "k4") + "}))",
                group,
                CLICK);
        browser.navigateTo(deniedOrigin);
        Await.untilAsserted("the push of the closing page is counted", () -> assertClickCount(withPassword, 7));
    }

    /**
     * Calls {@code fetch} in the current page, and returns the status and hint header, or the JavaScript error name.
     */
    private static String fetch(Browser browser, String url, String options) {
        String script = "return fetch(arguments[0], {body: arguments[1], " + options + "}).then("
                + "r => `${r.status} ${r.headers.get('Quorumgate-Hint') ?? ''}`.trim(), e => e.name)";
        return String.valueOf(browser.runScript(script, url, CLICK));
    }

    private static void assertClickCount(String node, int clicks) throws Exception {
        assertThat(Shell.runChecked(List.of("curl", "-sfg", node + "/metrics?collect[]=pushed")))
                .contains("clicks_total{instance=\"\",job=\"shop\"} " + clicks + "\n");
    }
}
