package dev.quorumgate.clustertests.harness.machine;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Network;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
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
 * A network whose members know each other by names: n1 is host1, and so on. A file stands for the name server, and the JVMs read
 * it at each lookup. The names lead to second addresses, so clients and tests still find a node whose address has changed.
 */
public final class NamedNetwork implements Network {
    private static final String LOCALHOST = "127.0.0.1 localhost\n";
    /** Longer than the two seconds for which a node caches a name. */
    private static final Duration CACHES_EXPIRE = Duration.ofSeconds(3);

    private final NamespaceNetwork network;
    private final Path file;

    public NamedNetwork(TestRun run, NamespaceNetwork network) {
        this.network = network;
        this.file = run.directory("names").resolve("hosts");
    }

    public static String host(String node) {
        return node.replaceFirst("^n", "host");
    }

    @Override
    public NodeAddress join(String node) throws IOException, InterruptedException {
        NodeAddress address = network.join(node);
        network.addSecondAddress(node);
        publishNames();
        return address;
    }

    @Override
    public NodeAddress advertised(String node, NodeAddress address) {
        return new NodeAddress(host(node), address.httpPort(), address.raftPort(), address.adminPort());
    }

    @Override
    public List<String> commandPrefix(String node) {
        List<String> prefix = new ArrayList<>(network.commandPrefix(node));
        prefix.addAll(List.of("env", "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + file));
        return prefix;
    }

    @Override
    public List<String> flags(String node) {
        NodeAddress address = network.address(node);
        return List.of(
                "--cluster.listen-address=:" + address.raftPort(), "--admin.listen-address=:" + address.adminPort());
    }

    /** The IP address with which a node talks to the other members now. */
    public String address(ClusterNode node) {
        return Objects.requireNonNull(network.secondAddresses().get(node.name()));
    }

    /** No name can be resolved until {@link #publishNames}. Returns when the caches have expired. */
    public void withdrawNames() throws IOException {
        write(LOCALHOST);
        Waiting.until(Instant.now().plus(CACHES_EXPIRE));
    }

    /** Makes each name lead to the current address of its node. */
    public void publishNames() throws IOException {
        write(network.secondAddresses().entrySet().stream()
                .map(each -> each.getValue() + " " + host(each.getKey()) + "\n")
                .collect(Collectors.joining("", LOCALHOST, "")));
    }

    /** Two nodes exchange their addresses. Their names are wrong until {@link #publishNames}. */
    public void exchangeAddresses(ClusterNode one, ClusterNode other) throws IOException, InterruptedException {
        network.exchangeSecondAddresses(one.name(), other.name());
        Waiting.until(Instant.now().plus(CACHES_EXPIRE));
    }

    /** No lookup may see half of the file. */
    private void write(String hosts) throws IOException {
        Files.move(Files.writeString(file.resolveSibling("next"), hosts), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
