package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.shipped.Balancers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: with the configuration from the sharding guide, each job is routed to its assigned cluster, and Prometheus
 * scrapes all jobs.
 *
 * <p>Method: run two standalone nodes, each behind the shipped HAProxy with TLS, plus the guide's routing HAProxy and
 * scrape job.
 */
@ClusterTest
@Tag("long")
class ShardingTest {
    /** The client's source address, chosen to differ from the proxies' address. */
    private static final String CLIENT_ADDRESS = "127.0.0.5";

    @Test
    void routesScrapesAndMovesJobsAcrossShards(TestRun run) throws Exception {
        Certificates tls = Certificates.create(run.directory("tls"), "gateway");
        TestCluster.Builder builder = run.cluster().flags("--web.trusted-proxies=127.0.0.1");
        ClusterNode buildsShard = builder.startSingle("builds");
        ClusterNode defaultShard = builder.startSingle("others");
        String guide = Files.readString(Build.root().resolve("docs/reference/sizing.md"))
                .replace("builds.example:9091", startBalancer(run, buildsShard, tls))
                .replace("others.example:9091", startBalancer(run, defaultShard, tls));
        String router = startRouter(run, guide, tls);
        // This job ran before its route was changed.
        defaultShard.gateway().push("/job/build-app", "rows 1\n");
        defaultShard.gateway().get("/ping/job/build-app?expected_every=1s&grace=1s");

        send(tls, "POST", router + "/metrics/job/build-app", "rows 2\n");
        send(tls, "POST", router + "/metrics/job/etl", "rows 3\n");
        send(tls, "POST", router + "/ping/job/test-app/1", "");
        Cli.of(run, List.of(defaultShard.address().admin()))
                .runChecked("group", "delete", "--match", "{job=\"build-app\"}", "--yes");

        assertThat(buildsShard.gateway().get("/api/v2/jobs").text())
                .contains("build-app", "test-app")
                .doesNotContain("etl");
        assertThat(defaultShard.gateway().get("/api/v2/jobs").text())
                .contains("etl")
                .doesNotContain("build-app", "test-app");
        Path configuration = Files.writeString(
                run.directory("prometheus").resolve("prometheus.yml"),
                extractBetween(guide, "```yaml\n", "```").replace(": 1m", ": 2s")
                        + "    scheme: https\n    tls_config: {ca_file: " + tls.ca() + "}\n");
        Prometheus prometheus = Prometheus.start(
                run, "prometheus", List.of(), configuration, "127.0.0.1:" + FreePorts.allocate(), List.of());
        Await.until(
                "both clusters were scraped", () -> prometheus.query("up == 1").size() == 2);
        assertThat(prometheus.queryValue("rows{job='build-app'}")).isEqualTo(2);
        assertThat(prometheus.queryValue("rows{job='etl'}")).isEqualTo(3);

        send(tls, "DELETE", router + "/metrics/job/build-app", "");
        buildsShard.log().awaitMessage("source=" + CLIENT_ADDRESS + ":0");
    }

    private static String startBalancer(TestRun run, ClusterNode node, Certificates tls) throws Exception {
        return Balancers.startHaProxy(
                        run,
                        node.name() + "-balancer",
                        List.of(node.address().http()),
                        "",
                        List.of("QUORUMGATE_2=", "QUORUMGATE_3=", "BALANCER_CERTIFICATE=" + tls.certificate("gateway")))
                .gateway()
                .url()
                .replace("http://", "");
    }

    private static String startRouter(TestRun run, String guide, Certificates tls) throws Exception {
        Path directory = run.directory("router");
        Files.copy(tls.ca(), directory.resolve("gateway-ca.crt"));
        Files.writeString(
                directory.resolve("gateway.pem"),
                Files.readString(tls.certificate("gateway")) + Files.readString(tls.key("gateway")));
        String address = "127.0.0.1:" + FreePorts.allocate();
        Files.writeString(
                directory.resolve("haproxy.cfg"),
                extractBetween(guide, "```haproxy\n", "```")
                        .replace("bind :9091", "bind " + address + " " + extractBetween(guide, "`(?=ssl crt)", "`"))
                        .replaceAll("server balancer .*", "$0 " + extractBetween(guide, "`(?=ssl verify)", "`")));
        run.newProcess("router", List.of("/usr/sbin/haproxy", "-db", "-C", directory.toString(), "-f", "haproxy.cfg"))
                .start();
        return "https://" + address;
    }

    /** Sends a request with curl. Retries, because the proxies may still be starting. */
    private static void send(Certificates tls, String method, String url, String body) throws Exception {
        Shell.runChecked(List.of(
                "curl",
                "-fsS",
                "--retry",
                "5",
                "--retry-connrefused",
                "--interface",
                CLIENT_ADDRESS,
                "--cacert",
                tls.ca().toString(),
                "-X",
                method,
                "--data-binary",
                body,
                url));
    }

    private static String extractBetween(String text, String start, String end) {
        return text.split(start, 2)[1].split(end, 2)[0];
    }
}
