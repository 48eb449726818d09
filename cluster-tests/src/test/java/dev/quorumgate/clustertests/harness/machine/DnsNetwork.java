package dev.quorumgate.clustertests.harness.machine;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Network;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * A network whose members address each other by host name: n1 is host1, and so on. A hosts file, which the JVMs read at
 * each lookup, simulates DNS. The names resolve to secondary addresses, so clients and tests can still reach a node
 * after its peer address has changed.
 */
public final class DnsNetwork implements Network {
    private static final String LOCALHOST = "127.0.0.1 localhost\n";
    /** Longer than the two seconds for which a node caches a DNS lookup. */
    private static final Duration DNS_CACHE_EXPIRY = Duration.ofSeconds(3);

    private final NamespaceNetwork network;
    private final Path file;

    public DnsNetwork(TestRun run, NamespaceNetwork network) {
        this.network = network;
        this.file = run.directory("names").resolve("hosts");
    }

    public static String hostName(String node) {
        return node.replaceFirst("^n", "host");
    }

    @Override
    public NodeAddress addNode(String node) throws IOException, InterruptedException {
        NodeAddress address = network.addNode(node);
        network.addSecondaryAddress(node);
        publishNames();
        return address;
    }

    @Override
    public NodeAddress advertisedAddress(String node, NodeAddress address) {
        return new NodeAddress(hostName(node), address.httpPort(), address.raftPort(), address.adminPort());
    }

    @Override
    public List<String> commandPrefix(String node) {
        List<String> prefix = new ArrayList<>(network.commandPrefix(node));
        prefix.addAll(List.of("env", "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + file));
        return prefix;
    }

    @Override
    public List<String> listenFlags(String node) {
        NodeAddress address = network.address(node);
        return List.of(
                "--cluster.listen-address=:" + address.raftPort(), "--admin.listen-address=:" + address.adminPort());
    }

    /** Returns the IP address that a node currently uses for peer traffic. */
    public String peerAddress(ClusterNode node) {
        return Objects.requireNonNull(network.secondaryAddresses().get(node.name()));
    }

    /**
     * Makes all host names unresolvable until {@link #publishNames} is called, and waits for the DNS caches to expire.
     */
    public void withdrawNames() throws IOException {
        writeHostsFile(LOCALHOST);
        Await.until(Instant.now().plus(DNS_CACHE_EXPIRY));
    }

    /** Makes each host name resolve to the current address of its node. */
    public void publishNames() throws IOException {
        writeHostsFile(network.secondaryAddresses().entrySet().stream()
                .map(each -> each.getValue() + " " + hostName(each.getKey()) + "\n")
                .collect(Collectors.joining("", LOCALHOST, "")));
    }

    /** Swaps the addresses of two nodes. Their DNS records are stale until {@link #publishNames} is called. */
    public void exchangeAddresses(ClusterNode first, ClusterNode second) throws IOException, InterruptedException {
        network.swapSecondaryAddresses(first.name(), second.name());
        Await.until(Instant.now().plus(DNS_CACHE_EXPIRY));
    }

    /** Replaces the hosts file atomically, so that no lookup reads a partial file. */
    private void writeHostsFile(String hosts) throws IOException {
        Files.move(Files.writeString(file.resolveSibling("next"), hosts), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
