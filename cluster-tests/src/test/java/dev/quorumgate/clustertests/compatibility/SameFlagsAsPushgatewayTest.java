package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.programs.Pushgateway;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a working Pushgateway command line starts a node that serves the same paths.
 *
 * <p>Method: start both programs with the same flags, push, and scrape. Each test case combines several flags, so that
 * fewer processes start.
 */
@ClusterTest
@Tag("long")
class SameFlagsAsPushgatewayTest {
    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '|', textBlock = """
            /pg      | /metrics | --web.external-url=/pg --persistence.interval=-1s --log.level=INFO
            ''       | /m       | --web.external-url=/pg --web.route-prefix=/ --web.telemetry-path=/m/
            /pg      | /m       | --web.external-url=http://my_gateway:9091/pg/ --web.telemetry-path=m
            /host/pg | /m       | --web.external-url=host/pg --web.telemetry-path=//a/../m --log.format=json
            ''       | /metrics | --web.external-url=host:9091/pg --persistence.interval=100000h
            /pg      | /metrics | --web.external-url=//host/pg --persistence.interval=+0 --web.config.file=
            /pg      | /metrics | --web.external-url=http://:9091/pg --web.enable-lifecycle --web.enable-admin-api
            ''       | /metrics | --web.external-url=http:// --no-web.systemd-socket --web.route-prefix=
            /a%20b+c | /metrics | --web.external-url=http://u:p@[::1]/a b+%63?d#e --push.enable-utf8-names
            /a/b     | /metrics | --web.external-url= --web.route-prefix=a/b/ --no-push.disable-consistency-check
            """)
    void servesSamePathsWithSameFlags(String prefix, String scrapePath, String line, TestRun run) throws Exception {
        String[] flags = line.split(" (?=--)", -1);
        NodeAddress node = NodeAddress.onLoopback();
        run.newNode("node", nodeFlags(run, node, flags)).start();

        for (String address : List.of(Pushgateway.launch(run, "pushgateway", flags), node.http())) {
            Gateway gateway = new Gateway(URI.create("http://" + address + prefix));
            Await.until(gateway.url() + " is ready", gateway::isReady);
            assertThat(gateway.push("/job/etl", "rows 7\n").status()).isEqualTo(200);
            assertThat(gateway.get(scrapePath).text()).contains("rows{instance=\"\",job=\"etl\"} 7");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--web.external-url=10.0.0.1:9091",
                "--web.external-url=http://host:port/",
                "--web.external-url=http://${HOST}/",
                "--web.external-url=/%zz",
                "--web.telemetry-path=metrics",
                "--persistence.interval=5",
                "--log.level=warning",
                "--log.format="
            })
    void rejectsSameInvalidFlagValues(String flag, TestRun run) throws Exception {
        Shell.Result pushgateway = Shell.run(List.of(
                ClientTools.fetchProgram("pushgateway").toString(),
                "--persistence.file=",
                "--web.listen-address=127.0.0.1:0",
                flag));
        Cli.Result node = Cli.of(run, List.of())
                .run(nodeFlags(run, NodeAddress.onLoopback(), flag).toArray(String[]::new));

        assertThat(pushgateway.exitCode()).isNotZero();
        assertThat(node.exitCode()).isEqualTo(2);
        assertThat(node.err()).contains(flag.replaceFirst("=.*", ": expected"));
    }

    @Test
    void hasEveryFlagExceptDebiansAssetDirectory(TestRun run) throws Exception {
        String pushgatewayHelp =
                Shell.runChecked(List.of(ClientTools.fetchProgram("pushgateway").toString(), "--help"));
        String nodeHelp = Cli.of(run, List.of()).runChecked("serve", "--help").out();

        assertThat(Pattern.compile("(web|push|log|persistence)(\\.[\\w-]+)+")
                        .matcher(pushgatewayHelp)
                        .results()
                        .map(MatchResult::group))
                .contains("web.external-url")
                .filteredOn(flag -> !nodeHelp.contains(flag))
                .isSubsetOf("web.local-assets");
    }

    private static List<String> nodeFlags(TestRun run, NodeAddress node, String... extraFlags) {
        List<String> flags = new ArrayList<>(List.of(
                "--persistence.file=",
                "--storage.path=" + run.directory("data"),
                "--web.listen-address=" + node.http(),
                "--cluster.listen-address=" + node.raft(),
                "--admin.listen-address=" + node.admin()));
        flags.addAll(List.of(extraFlags));
        return flags;
    }
}
