package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Pushgateway;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: the CLI can connect to any valid node host name, and reports a proxy that blocks the connection.
 *
 * <p>Method: the CLI's JVM gets a custom hosts file, and a mock proxy that rejects all requests.
 */
@ClusterTest
@Tag("long")
class CliConnectionsTest {
    @Test
    void connectsToHostNameWithUnderscore(TestRun run) throws Exception {
        NodeAddress node = run.cluster().nodes(1).start().leader().address();
        Cli cli = cli(run, node, "");

        for (String[] command : commandsForHost(run, "my_gateway", node)) {
            cli.runChecked(command);
        }
        assertThat(cli.run("import", "https://my_gateway:" + node.httpPort()).err())
                .contains("TLS for host names with an underscore");
    }

    @Test
    void acceptsIpv6EndpointsOnlyInBrackets(TestRun run) throws Exception {
        int closedPort = FreePorts.allocate();

        assertThat(Cli.of(run, List.of("[::1]:" + closedPort)).run("status").err())
                .contains("cannot reach the endpoint [::1]")
                .doesNotContain("proxy");
        assertThat(Cli.of(run, List.of("::1:" + closedPort)).run("status").err())
                .contains("invalid endpoint");
    }

    @Test
    void errorNamesBlockingProxyAndOptionToBypassProxy(TestRun run) throws Exception {
        NodeAddress node = run.cluster().nodes(1).start().leader().address();
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.start();
        run.addCleanup(() -> proxy.stop(0));
        int port = proxy.getAddress().getPort();
        String options = "-Dhttp.proxyHost=127.0.0.1 -Dhttps.proxyHost=127.0.0.1 -Dhttp.proxyPort=" + port
                + " -Dhttps.proxyPort=" + port + " -Dhttp.nonProxyHosts=other.test ";
        String remedy = "-Dhttp.nonProxyHosts=other.test|gateway.test";

        for (String[] command : commandsForHost(run, "gateway.test", node)) {
            Cli.Result failed = cli(run, node, options).run(command);
            assertThat(failed.out() + failed.err()).contains("through the proxy 127.0.0.1:" + port, "'" + remedy + "'");
            cli(run, node, options + remedy).runChecked(command);
        }
    }

    private static List<String[]> commandsForHost(TestRun run, String host, NodeAddress node) throws Exception {
        String url = "http://" + host + ":";
        int pushgatewayPort = URI.create(Pushgateway.start(run).url()).getPort();
        return List.of(
                new String[] {"status", "--endpoints=" + host + ":" + node.adminPort()},
                new String[] {"doctor", "--http=" + url + node.httpPort()},
                new String[] {"import", url + pushgatewayPort});
    }

    private static Cli cli(TestRun run, NodeAddress node, String options) throws IOException {
        Path hosts =
                Files.writeString(run.directory("etc").resolve("hosts"), node.host() + " my_gateway gateway.test\n");
        return Cli.of(run, List.of(node.admin()))
                .withEnv("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts + " " + options);
    }
}
