package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.FaultyBuild;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.OlderBuild;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.DnsNetwork;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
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
 * {@link PartialFailure} or {@link Degradation} into any member.
 */
final class DegradableCluster {
    private static final Duration SLOW_SYNC = Duration.ofSeconds(2);
    /** Long enough for the node to load the certificate while it is valid. */
    private static final Duration CERTIFICATE_LIFETIME = Duration.ofSeconds(5);
    /**
     * Longer than a node keeps a request pending. A client without a timeout would not notice that service has resumed.
     */
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(8);

    private static final String OPERATOR = "olga";
    private static final String WEB_CONFIG = "http_server_config: {headers: {X-Frame-Options: deny}}\n";
    private static final String STUCK_APPLY_SOURCE = """
            while (new java.io.File(System.getProperty("java.io.tmpdir"), "stuck").exists()) {
                java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);
            }
            """;

    private final TestRun run;
    private final NamespaceNetwork network;
    private final DnsNetwork names;
    private final FaultyDisks disks;
    private final Certificates certificates;
    private final TestCluster cluster;
    private final Balancers.Balancer balancer;

    /** Starts the nodes and the load balancer, which stop when {@code run} is closed. */
    DegradableCluster(TestRun run) throws Exception {
        this.run = run;
        network = NamespaceNetwork.create(run);
        names = new DnsNetwork(run, network);
        disks = FaultyDisks.create(run);
        certificates = Certificates.create(run.directory("tls"), OPERATOR);
        String revision = System.getProperty("sick.build", "");
        TestCluster.Builder builder = run.cluster()
                .network(names)
                .program(revision.isEmpty() ? FaultyBuild.compile(run, STUCK_APPLY_SOURCE) : OlderBuild.of(revision));
        for (String node : List.of("n1", "n2", "n3")) {
            builder.commandPrefix(node, disks.commandPrefix(node))
                    .nodeFlags(
                            node,
                            "--web.config.file=" + Files.writeString(webConfigFile(node), WEB_CONFIG),
                            "--cluster.tls-cert-file=" + certificates.certificate(node),
                            "--cluster.tls-key-file=" + certificates.key(node),
                            "--cluster.tls-ca-file=" + certificates.ca());
        }
        cluster = builder.build();
        // Each certificate lists all host names, so that the member detects a wrong address, rather than TLS.
        String hosts = cluster.allNodes().stream()
                .map(node -> DnsNetwork.hostName(node.name()))
                .collect(Collectors.joining(","));
        for (ClusterNode node : cluster.allNodes()) {
            certificates.issue(
                    365, node.name() + "=" + hosts + "," + node.address().host());
        }
        cluster.startAll();
        cluster.awaitAllReady();
        List<String> addresses =
                cluster.allNodes().stream().map(node -> node.address().http()).toList();
        balancer = Balancers.startHaProxy(run, "haproxy", addresses, "", List.of());
        Await.until("HAProxy passes requests on", balancer.gateway()::isReady);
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

    void awaitAllBackendsActive() {
        Await.until(
                "HAProxy uses all nodes",
                () -> balancer.metrics().scrape().text().contains("haproxy_backend_active_servers{proxy=\"ready\"} 3"));
    }

    /**
     * Waits until no node is impaired. An impairment outlasts its cause, and would carry over into the next test case.
     */
    void awaitNoImpairment() {
        for (ClusterNode node : cluster.allNodes()) {
            Await.until(
                    node + " is not impaired",
                    () -> node.gateway().nodeMetrics().samples().entrySet().stream()
                            .noneMatch(sample -> sample.getKey().contains("impaired") && sample.getValue() > 0));
        }
    }

    /** Returns a member that is not modified by any fault injected into {@code victim}. */
    ClusterNode unaffectedMember(ClusterNode victim) {
        return cluster.nodesExcept(victim).get(0);
    }

    Cli cli(ClusterNode target) {
        return Cli.of(run, List.of(target.address().admin()))
                .withEnv("QUORUMGATE_TLS_CA_FILE", certificates.ca().toString())
                .withEnv(
                        "QUORUMGATE_TLS_CERT_FILE",
                        certificates.certificate(OPERATOR).toString())
                .withEnv("QUORUMGATE_TLS_KEY_FILE", certificates.key(OPERATOR).toString());
    }

    /** Runs {@code doctor} against the given member, and returns the warnings and errors. */
    List<String> doctorFindings(ClusterNode target) throws IOException, InterruptedException {
        Cli.Result result = cli(target).run("doctor", "-o", "json", "--timeout=10s");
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
    FaultInjector.Action inject(PartialFailure failure, ClusterNode victim) throws Exception {
        String ports = "{ %d, %d }"
                .formatted(victim.address().raftPort(), victim.address().adminPort());
        return switch (failure) {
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
                Path stuck = Files.createFile(run.tempDirectory(victim.name()).resolve("stuck"));
                yield () -> Files.delete(stuck);
            }
            case NO_DNS -> {
                names.withdrawNames();
                victim.kill();
                yield names::publishNames;
            }
            case EXCHANGED_ADDRESSES -> {
                names.exchangeAddresses(victim, cluster.nodesExcept(victim).get(1));
                yield names::publishNames;
            }
            case NO_WAY_IN -> dropInbound(victim, "tcp dport " + ports);
            case NO_WAY_OUT -> dropOutbound(victim, "tcp dport " + ports);
            case NO_DESCRIPTORS -> exhaustFileDescriptors(victim);
            case BROKEN_WEB_CONFIG -> {
                Files.writeString(webConfigFile(victim.name()), WEB_CONFIG.replace("server", "sever"));
                yield () -> Files.writeString(webConfigFile(victim.name()), WEB_CONFIG);
            }
            case EXPIRED_CERTIFICATE -> expireCertificate(victim);
        };
    }

    /**
     * Injects slow disks and packet loss, and returns the action that heals them.
     *
     * @param nodes the members, in the order of {@link Degradation.InitialRole}
     */
    FaultInjector.Action inject(Degradation fault, List<ClusterNode> nodes) throws Exception {
        List<ClusterNode> lossy =
                fault.lossy().stream().map(role -> role.selectFrom(nodes)).toList();
        for (ClusterNode node : nodes) {
            disks.slowDown(node, Duration.ofMillis(fault.syncMillis().get(nodes.indexOf(node))));
            for (ClusterNode sender : lossy.contains(node) ? cluster.nodesExcept(node) : lossy) {
                network.dropPackets(
                        node,
                        "ip saddr %s numgen random mod 100 < %d"
                                .formatted(names.peerAddress(sender), fault.lossPercent()));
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

    private FaultInjector.Action dropInbound(ClusterNode victim, String match) throws Exception {
        network.dropPackets(victim, match);
        return () -> network.stopDropping(victim);
    }

    /**
     * Drops the victim's outbound packets at their receivers, because a sender would notice a local filter and
     * retransmit immediately.
     */
    private FaultInjector.Action dropOutbound(ClusterNode victim, String match) throws Exception {
        for (ClusterNode other : cluster.nodesExcept(victim)) {
            network.dropPackets(other, "ip saddr " + names.peerAddress(victim) + " " + match);
        }
        return () -> {
            for (ClusterNode other : cluster.nodesExcept(victim)) {
                network.stopDropping(other);
            }
        };
    }

    /**
     * Prevents the node from opening more files. The standard streams alone reach the new limit, so closing a file does
     * not help.
     */
    private static FaultInjector.Action exhaustFileDescriptors(ClusterNode victim) throws Exception {
        String pid = "--pid=" + victim.process().pid();
        String limit = Shell.runChecked(List.of("prlimit", pid, "--nofile", "--output=SOFT", "--noheadings"))
                .strip();
        Shell.runChecked(List.of("prlimit", pid, "--nofile=3:"));
        return () -> {
            if (victim.isRunning()) {
                Shell.runChecked(List.of("prlimit", pid, "--nofile=" + limit + ":"));
            }
        };
    }

    private FaultInjector.Action expireCertificate(ClusterNode victim) throws Exception {
        Path file = certificates.certificate(victim.name());
        String valid = Files.readString(file);
        long before = countLogLines(victim, "CAs reloaded");
        Instant end = Instant.now().plus(CERTIFICATE_LIFETIME);
        certificates.reissueWithExpiry(victim.name(), end);
        Await.until(victim + " loads the certificate", () -> countLogLines(victim, "CAs reloaded") > before);
        Await.until(end);
        return () -> Files.writeString(file, valid);
    }

    private static long countLogLines(ClusterNode node, String text) {
        return node.log().lines().stream().filter(line -> line.contains(text)).count();
    }

    private Path webConfigFile(String node) {
        return run.directory("web").resolve(node + ".yml");
    }
}
