package dev.quorumgate.clustertests.deployment;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.RaftPort;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.shipped.ComposeFile;
import dev.quorumgate.clustertests.harness.shipped.ComposeProject;
import dev.quorumgate.clustertests.harness.shipped.ComposedCluster;
import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.common.tls.PemFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: with passwords and otherwise its defaults, no deployment outside Kubernetes lets another host use the Raft or
 * the admin port.
 *
 * <p>Method: run the nodes with the settings in the shipped files, each in a network namespace, and connect from
 * another one.
 */
@ClusterTest
class ClosedPortsTest {
    private static final Path DOCKER = Build.root().resolve("docker");
    private static final String USERS =
            "basic_auth_users: {batch: $2y$04$UDkUrO2p3Sv.CQsvIVsOB.FmtxwFewtJGvLM1sjdbi.fd6YYVVRlC}\n";
    private static final String LOGIN = "batch:secret";
    private static final int CURL_CANNOT_CONNECT = 7;

    @Test
    void composeAdmitsOnlyItsOwnCertificate(TestRun run) throws Exception {
        ComposedCluster compose = ComposedCluster.create(run, Program.QUORUMGATE, Map.of());
        ComposeProject project = compose.project();
        Files.copy(project.path("web/example.yml"), project.path("web/web.yml"));
        project.edit("web/web.yml", text -> text + USERS);
        compose.startNodes();
        compose.startHaProxy();

        String url = "http://balancer:9091/metrics";
        assertThat(compose.runOnOtherHost(curl(url)).output()).isEqualTo("401");
        assertThat(compose.runOnOtherHost(curl("-u", LOGIN, url)).output()).isEqualTo("200");

        Path caFile = project.path("ca/ca.crt");
        MutualTls anonymous = MutualTls.loadForClient(caFile, Optional.empty());
        MutualTls member = MutualTls.loadForClient(
                caFile,
                Optional.of(new MutualTls.KeyPairFiles(project.path("tls/tls.crt"), project.path("tls/tls.key"))));
        for (ClusterNode node : compose.cluster().allNodes()) {
            assertThat(RaftPort.accepts(node, anonymous)).isFalse();
            assertThat(RaftPort.accepts(node, member)).isTrue();
            for (String port : List.of(":9191", ":9192")) {
                assertThat(compose.runOnOtherHost(
                                        curl("--http2-prior-knowledge", "http://" + compose.host(node) + port))
                                .output())
                        .as("no response in plaintext")
                        .isEqualTo("000");
            }
        }
        Shell.Result withoutCertificate = compose.runOnOtherHost(Cli.of(run, List.of())
                .buildCommand(
                        "rules", "get", "--endpoints=quorumgate-1:9192", "--tls-ca-file=" + caFile, "--timeout=60s"));
        assertThat(withoutCertificate.succeeded()).isFalse();
        assertThat(withoutCertificate.output()).contains("certificate");

        // This also shows that no rules file is in effect, which would forbid the command.
        compose.execChecked("rules", "apply", project.path("rules/example.yml").toString());

        String certificate = Files.readString(project.path("tls/tls.crt"));
        project.runCertificatesService();
        assertThat(project.path("tls/tls.crt")).hasContent(certificate);
        assertThat(PemFiles.readCertificates(project.path("tls/tls.crt")).get(0).getNotAfter())
                .isAfter(Instant.now().plus(Duration.ofDays(99 * 365)));
        assertThat(project.path("tls").toFile().list()).containsExactlyInAnyOrder("ca.crt", "tls.crt", "tls.key");
        assertThat(project.path("ca").toFile().list()).containsExactly("ca.crt");
    }

    @Test
    void composePublishesOnlyTheGatewayAndKeepsTheKeyFromOtherServices() throws Exception {
        Map<String, ComposeFile.Service> services = ComposeFile.read().services();

        assertThat(services.values().stream().flatMap(service -> service.ports().stream()))
                .containsExactly("9091:9091", "127.0.0.1:9090:9090");
        for (String name : List.of("balancer", "prometheus")) {
            assertThat(requireNonNull(services.get(name)).volumes()).noneMatch(volume -> volume.startsWith("tls:"));
        }
        assertThat(ComposeFile.path()).content().doesNotContainIgnoringCase("insecure");
    }

    @Test
    void composeRejectsClientTlsWithPlaintextToTheNodes(TestRun run) throws Exception {
        ComposedCluster compose = ComposedCluster.create(run, Program.QUORUMGATE, Map.of());
        compose.project().edit("compose.yaml", text -> text.replace("#tls BALANCER_", "BALANCER_"));

        NodeProcess balancer = compose.launchHaProxy();

        assertThat(balancer.awaitExit()).isEqualTo(1);
        balancer.log().awaitMessage("BALANCER_CERTIFICATE needs NODES_CA");
    }

    @Test
    @Tag("long")
    void composeWithClientTlsEncryptsEveryHop(TestRun run) throws Exception {
        ComposedCluster compose = ComposedCluster.create(run, Program.QUORUMGATE, Map.of());
        ComposeProject project = compose.project();
        Cli cli = Cli.of(run, List.of());
        cli.runChecked("tls", "init", "--dir=" + project.path("gateway-tls"));
        cli.runChecked("tls", "node", "gateway", "--san=balancer", "--dir=" + project.path("gateway-tls"));
        Files.copy(project.path("web/example.yml"), project.path("web/web.yml"));
        for (String file : List.of("compose.yaml", "prometheus.yml", "web/web.yml")) {
            project.edit(file, text -> text.replace("#tls ", ""));
        }
        project.runCertificatesService();
        compose.cluster().startAll();
        compose.launchHaProxy();

        List<String> push = curl(
                "--cacert",
                project.path("gateway-tls/ca.crt").toString(),
                "--data-binary",
                "secret 1\n",
                "https://balancer:9091/metrics/job/tls");
        Await.until(
                "a push is stored", () -> compose.runOnOtherHost(push).output().equals("200"));
        for (ClusterNode node : compose.cluster().allNodes()) {
            assertThat(compose.runOnOtherHost(curl("http://" + compose.host(node) + ":9091/metrics"))
                            .output())
                    .isEqualTo("400");
        }
        Prometheus prometheus = compose.startPrometheus();
        Await.until("all targets are up", () -> prometheus.query("up == 1").size() == 4);
        assertThat(prometheus.queryValue("secret")).isEqualTo(1);
    }

    /** The image and the unit run a single node, with their variables and flags file. */
    @ParameterizedTest
    @CsvSource({"Dockerfile, 'ENV ',", "systemd/quorumgate.service, Environment=, systemd/flags"})
    void singleNodeOpensOnlyTheHttpPort(String file, String keyword, String flagsFile, TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        Gateway gateway = new Gateway(network.addNode("node").httpUri());
        network.addNode("other");
        network.publishNames();
        List<String> command = new ArrayList<>(network.commandPrefix("node"));
        command.add("env");
        Pattern.compile("(?m)^" + keyword + "(.*)")
                .matcher(Files.readString(DOCKER.resolve(file)))
                .results()
                .forEach(variable -> command.add(variable.group(1)));
        command.addAll(Program.QUORUMGATE.command(run.tempDirectory("node")));
        if (flagsFile != null) {
            command.add("@" + DOCKER.resolve(flagsFile));
        }
        command.add("--storage.path=" + run.directory("data"));
        command.add(
                "--web.config.file=" + Files.writeString(run.directory("web").resolve("web.yml"), USERS));
        run.newProcess("node", command).start();
        Await.until("the node is ready", gateway::isReady);

        assertThat(curlFrom(network, "other", "http://node:9091/metrics").output())
                .isEqualTo("401");
        for (String port : List.of(":9191", ":9192")) {
            assertThat(curlFrom(network, "other", "http://node" + port).exitCode())
                    .isEqualTo(CURL_CANNOT_CONNECT);
            assertThat(curlFrom(network, "node", "http://127.0.0.1" + port).exitCode())
                    .isNotEqualTo(CURL_CANNOT_CONNECT);
        }
    }

    private static Shell.Result curlFrom(NamespaceNetwork network, String host, String url) throws Exception {
        List<String> command = new ArrayList<>(network.commandPrefix(host));
        command.addAll(curl(url));
        return Shell.run(command);
    }

    /** Returns a command that prints only the response's status, or 000 if there is none. */
    private static List<String> curl(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of("curl", "-s", "--noproxy", "*", "-m", "60", "-o", "/dev/null", "-w", "%{http_code}"));
        command.addAll(List.of(arguments));
        return command;
    }
}
