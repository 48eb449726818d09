package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.FaultyBuild;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.OlderBuild;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
import dev.quorumgate.clustertests.harness.machine.NamedNetwork;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.harness.shipped.Balancers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A three-member cluster with host names and mutual TLS, behind the shipped HAProxy configuration. Tests can inject any
 * {@link Sickness} or {@link Degradation} into any member.
 */
final class SickCluster {
    private static final Duration SLOW_SYNC = Duration.ofSeconds(2);
    /** Long enough for the node to load the certificate while it is valid. */
    private static final Duration CERTIFICATE_LIFE = Duration.ofSeconds(5);
    /**
     * Longer than a node keeps a request pending. A client without a timeout would not notice that service has resumed.
     */
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(8);

    private static final String OPERATOR = "olga";
    private static final String WEB_CONFIG = "http_server_config: {headers: {X-Frame-Options: deny}}\n";
    private static final String STICKS = """
            while (new java.io.File(System.getProperty("java.io.tmpdir"), "stuck").exists()) {
                java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);
            }
            """;

    private final TestRun run;
    private final NamespaceNetwork network;
    private final NamedNetwork names;
    private final FaultyDisks disks;
    private final Certificates certificates;
    private final TestCluster cluster;
    private final Balancers.Balancer balancer;

    /** Starts the nodes and the load balancer, which stop when {@code run} is closed. */
    SickCluster(TestRun run) throws Exception {
        this.run = run;
        network = NamespaceNetwork.create(run);
        names = new NamedNetwork(run, network);
        disks = FaultyDisks.create(run);
        certificates = Certificates.make(run.directory("tls"), OPERATOR);
        String revision = System.getProperty("sick.build", "");
        TestCluster.Builder builder = run.cluster()
                .network(names)
                .program(revision.isEmpty() ? FaultyBuild.with(run, STICKS) : OlderBuild.of(revision));
        for (String node : List.of("n1", "n2", "n3")) {
            builder.prefixOf(node, disks.prefix(node))
                    .flagsOf(
                            node,
                            "--web.config.file=" + Files.writeString(webConfig(node), WEB_CONFIG),
                            "--cluster.tls-cert-file=" + certificates.certificate(node),
                            "--cluster.tls-key-file=" + certificates.key(node),
                            "--cluster.tls-ca-file=" + certificates.ca());
        }
        cluster = builder.build();
        // Each certificate lists all host names, so that the member detects a wrong address, rather than TLS.
        String hosts = cluster.all().stream()
                .map(node -> NamedNetwork.host(node.name()))
                .collect(Collectors.joining(","));
        for (ClusterNode node : cluster.all()) {
            certificates.add(
                    365, node.name() + "=" + hosts + "," + node.address().host());
        }
        cluster.startAll();
        cluster.awaitAllReady();
        List<String> addresses =
                cluster.all().stream().map(node -> node.address().http()).toList();
        balancer = Balancers.startHaProxy(run, "haproxy", addresses, "", List.of());
        Waiting.until("HAProxy passes requests on", balancer.gateway()::isReady);
    }

    TestCluster nodes() {
        return cluster;
    }

    FaultyDisks disks() {
        return disks;
    }

    Gateway balancer() {
        return balancer.gateway().withTimeout(CLIENT_TIMEOUT);
    }

    void awaitAllInTheBalancer() {
        Waiting.until(
                "HAProxy uses all nodes",
                () -> balancer.metrics().scrape().text().contains("haproxy_backend_active_servers{proxy=\"ready\"} 3"));
    }

    /**
     * Waits until no node is impaired. An impairment outlasts its cause, and would carry over into the next test case.
     */
    void awaitNoImpairment() {
        for (ClusterNode node : cluster.all()) {
            Waiting.until(
                    node + " is not impaired",
                    () -> node.gateway().nodeMetrics().samples().entrySet().stream()
                            .noneMatch(sample -> sample.getKey().contains("impaired") && sample.getValue() > 0));
        }
    }

    /** Returns a member that is not modified by any fault injected into {@code victim}. */
    ClusterNode witness(ClusterNode victim) {
        return cluster.except(victim).get(0);
    }

    Cli cli(ClusterNode asked) {
        return Cli.of(run, List.of(asked.address().admin()))
                .with("QUORUMGATE_TLS_CA_FILE", certificates.ca().toString())
                .with(
                        "QUORUMGATE_TLS_CERT_FILE",
                        certificates.certificate(OPERATOR).toString())
                .with("QUORUMGATE_TLS_KEY_FILE", certificates.key(OPERATOR).toString());
    }

    /** Runs {@code doctor} against the given member, and returns the warnings and errors. */
    List<String> findings(ClusterNode asked) throws IOException, InterruptedException {
        Cli.Result result = cli(asked).run("doctor", "-o", "json", "--timeout=10s");
        assertThat(result.out()).as("doctor ended with %s", result).isNotBlank();
        return result.json().getAsJsonArray("findings").asList().stream()
                .filter(each ->
                        !each.getAsJsonObject().get("result").getAsString().equals("ok"))
                .map(JsonElement::toString)
                .toList();
    }

    /**
     * Injects a failure, and waits until it takes effect. The returned action removes the cause, but restarts no node.
     */
    Faults.Step begin(Sickness sickness, ClusterNode victim) throws Exception {
        String ports = "{ %d, %d }"
                .formatted(victim.address().raftPort(), victim.address().adminPort());
        return switch (sickness) {
            case HANGING_DISK -> {
                disks.hang(victim);
                yield () -> disks.heal(victim);
            }
            case SLOW_DISK -> {
                disks.slowDown(victim, SLOW_SYNC);
                yield () -> disks.heal(victim);
            }
            case IO_ERRORS -> {
                disks.fail(victim);
                yield () -> disks.heal(victim);
            }
            case STUCK_APPLY -> {
                Path stuck = Files.createFile(run.temporary(victim.name()).resolve("stuck"));
                yield () -> Files.delete(stuck);
            }
            case NO_DNS -> {
                names.withdrawNames();
                victim.kill();
                yield names::publishNames;
            }
            case EXCHANGED_ADDRESSES -> {
                names.exchangeAddresses(victim, cluster.except(victim).get(1));
                yield names::publishNames;
            }
            case NO_WAY_IN -> drop(victim, "tcp dport " + ports);
            case NO_WAY_OUT -> dropFrom(victim, "tcp dport " + ports);
            case NO_DESCRIPTORS -> takeDescriptors(victim);
            case BROKEN_WEB_CONFIG -> {
                Files.writeString(webConfig(victim.name()), WEB_CONFIG.replace("server", "sever"));
                yield () -> Files.writeString(webConfig(victim.name()), WEB_CONFIG);
            }
            case EXPIRED_CERTIFICATE -> expireCertificate(victim);
        };
    }

    /**
     * Injects slow disks and packet loss, and returns the action that heals them.
     *
     * @param nodes the members, in the order of {@link Degradation.Place}
     */
    Faults.Step begin(Degradation fault, List<ClusterNode> nodes) throws Exception {
        List<ClusterNode> lossy =
                fault.lossy().stream().map(place -> place.in(nodes)).toList();
        for (ClusterNode node : nodes) {
            disks.slowDown(node, Duration.ofMillis(fault.syncMillis().get(nodes.indexOf(node))));
            for (ClusterNode sender : lossy.contains(node) ? cluster.except(node) : lossy) {
                network.drop(
                        node,
                        "ip saddr %s numgen random mod 100 < %d".formatted(names.address(sender), fault.lossPercent()));
            }
        }
        return () -> {
            for (ClusterNode node : nodes) {
                disks.heal(node);
                if (!lossy.isEmpty()) {
                    network.stopDropping(node);
                }
            }
        };
    }

    private Faults.Step drop(ClusterNode victim, String match) throws Exception {
        network.drop(victim, match);
        return () -> network.stopDropping(victim);
    }

    /**
     * Drops the victim's outbound packets at their receivers, because a sender would notice a local filter and
     * retransmit immediately.
     */
    private Faults.Step dropFrom(ClusterNode victim, String match) throws Exception {
        for (ClusterNode other : cluster.except(victim)) {
            network.drop(other, "ip saddr " + names.address(victim) + " " + match);
        }
        return () -> {
            for (ClusterNode other : cluster.except(victim)) {
                network.stopDropping(other);
            }
        };
    }

    /**
     * Prevents the node from opening more files. The standard streams alone reach the new limit, so closing a file does
     * not help.
     */
    private static Faults.Step takeDescriptors(ClusterNode victim) throws Exception {
        String pid = "--pid=" + victim.process().pid();
        String limit = Shell.require(List.of("prlimit", pid, "--nofile", "--output=SOFT", "--noheadings"))
                .strip();
        Shell.require(List.of("prlimit", pid, "--nofile=3:"));
        return () -> {
            if (victim.isRunning()) {
                Shell.require(List.of("prlimit", pid, "--nofile=" + limit + ":"));
            }
        };
    }

    private Faults.Step expireCertificate(ClusterNode victim) throws Exception {
        Path file = certificates.certificate(victim.name());
        String valid = Files.readString(file);
        long before = linesWith(victim, "CAs reloaded");
        Instant end = Instant.now().plus(CERTIFICATE_LIFE);
        certificates.endAt(victim.name(), end);
        Waiting.until(victim + " loads the certificate", () -> linesWith(victim, "CAs reloaded") > before);
        Waiting.until(end);
        return () -> Files.writeString(file, valid);
    }

    private static long linesWith(ClusterNode node, String text) {
        return node.log().lines().stream().filter(line -> line.contains(text)).count();
    }

    private Path webConfig(String node) {
        return run.directory("web").resolve(node + ".yml");
    }
}
