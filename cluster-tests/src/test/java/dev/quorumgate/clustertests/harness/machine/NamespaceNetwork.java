package dev.quorumgate.clustertests.harness.machine;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Network;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A network in which each node has its own Linux network namespace and address, and a bridge connects the nodes to the
 * tests. Links between nodes can be cut: their packets are then dropped, as by a broken switch, while the tests still
 * reach every node. Needs root and iproute2.
 *
 * <p>A link is cut with a permanent neighbour entry that maps the peer's address to an unused MAC address.
 */
public final class NamespaceNetwork implements Network {
    private static final String NOBODYS_MAC = "02:00:00:00:00:ee";
    /** 198.18.0.0/15 is reserved for tests (RFC 2544). */
    private static final String SUBNET_PREFIX = "198.18.";

    private static final String SECOND_SUBNET_PREFIX = "198.19.";
    private static final int SUBNETS = 250;
    private static final int MOVED_BY = 100;
    private static final String LINK = "eth0";
    private static final Path SETTINGS = Path.of("/etc/netns");
    private static final Pattern OWN_NAME = Pattern.compile("qg(\\d+)-.*");
    private static final AtomicInteger count = new AtomicInteger();

    private final String id = ProcessHandle.current().pid() + "-" + count.incrementAndGet();
    private final String bridge = "qb" + id;
    private final String subnet;
    private final Map<String, NodeAddress> addresses = new LinkedHashMap<>();
    private final Map<String, String> secondAddresses = new LinkedHashMap<>();

    private NamespaceNetwork(String subnet) {
        this.subnet = subnet;
    }

    /** Creates the network, or skips the test if network namespaces are unavailable. */
    public static synchronized NamespaceNetwork create(TestRun run) throws IOException, InterruptedException {
        assumeTrue(Shell.has("ip"), "skipped: the program 'ip' (Debian: iproute2) is missing");
        deleteLeftovers();
        String probe = "qg" + ProcessHandle.current().pid() + "-probe";
        Shell.Result allowed = Shell.run(List.of("ip", "netns", "add", probe));
        assumeTrue(
                allowed.succeeded(),
                "skipped: no network namespaces can be made here, that needs root: "
                        + allowed.output().strip());
        ip("netns", "del", probe);
        NamespaceNetwork network = new NamespaceNetwork(freeSubnet());
        run.atEnd(network::delete);
        ip("link", "add", network.bridge, "type", "bridge");
        ip("addr", "add", network.subnet + "1/24", "dev", network.bridge);
        ip("link", "set", network.bridge, "up");
        return network;
    }

    @Override
    public NodeAddress join(String node) throws IOException, InterruptedException {
        int number = addresses.size() + 1;
        String namespace = namespace(node);
        String outside = "qv" + id + "-" + number;
        NodeAddress address = new NodeAddress(subnet + (10 + number), 9091, 9191, 9192);
        addresses.put(node, address);
        ip("netns", "add", namespace);
        ip("link", "add", outside, "type", "veth", "peer", "name", LINK, "netns", namespace);
        ip("link", "set", outside, "master", bridge);
        ip("link", "set", outside, "up");
        ip("-n", namespace, "addr", "add", address.host() + "/24", "dev", LINK);
        ip("-n", namespace, "link", "set", LINK, "up");
        ip("-n", namespace, "link", "set", "lo", "up");
        return address;
    }

    @Override
    public List<String> commandPrefix(String node) {
        return List.of("ip", "netns", "exec", namespace(node));
    }

    /** Returns the address of a node that has been added to this network. */
    public NodeAddress address(String node) {
        NodeAddress address = addresses.get(node);
        if (address == null) {
            throw new IllegalArgumentException(node + " is not in this network");
        }
        return address;
    }

    /**
     * Writes hosts files, so that processes started later in this network can resolve the names of all current nodes.
     */
    public void publishNames() throws IOException {
        String hosts = addresses.entrySet().stream()
                .map(each -> each.getValue().host() + " " + each.getKey() + "\n")
                .collect(Collectors.joining("", "127.0.0.1 localhost\n", ""));
        for (String node : addresses.keySet()) {
            setHostsFile(node, hosts);
        }
    }

    /** Writes the file that {@code ip netns exec} mounts over the node's {@code /etc/hosts}. */
    public void setHostsFile(String node, String content) throws IOException {
        Path directory = Files.createDirectories(SETTINGS.resolve(namespace(node)));
        Files.writeString(directory.resolve("hosts"), content);
    }

    /** Assigns a new IP address to a node. Packets to the old address are lost. */
    public NodeAddress move(String node) throws IOException, InterruptedException {
        NodeAddress old = address(node);
        int number = Integer.parseInt(old.host().substring(subnet.length()));
        NodeAddress moved =
                new NodeAddress(subnet + (number + MOVED_BY), old.httpPort(), old.raftPort(), old.adminPort());
        ip("-n", namespace(node), "addr", "del", old.host() + "/24", "dev", LINK);
        ip("-n", namespace(node), "addr", "add", moved.host() + "/24", "dev", LINK);
        addresses.put(node, moved);
        return moved;
    }

    /** Assigns a node an address in a secondary subnet, which only the nodes use. */
    void addSecondAddress(String node) throws IOException, InterruptedException {
        setSecondAddress(node, address(node).host().replace(SUBNET_PREFIX, SECOND_SUBNET_PREFIX));
    }

    /** Returns the secondary IP addresses by node name. */
    Map<String, String> secondAddresses() {
        return Map.copyOf(secondAddresses);
    }

    void exchangeSecondAddresses(String one, String other) throws IOException, InterruptedException {
        String ofOne = Objects.requireNonNull(secondAddresses.get(one));
        setSecondAddress(one, Objects.requireNonNull(secondAddresses.get(other)));
        setSecondAddress(other, ofOne);
        // Real machines announce a new address to their neighbours.
        for (String node : addresses.keySet()) {
            ip("-n", namespace(node), "neigh", "flush", "dev", LINK);
        }
    }

    private void setSecondAddress(String node, String host) throws IOException, InterruptedException {
        String old = secondAddresses.put(node, host);
        if (old != null) {
            ip("-n", namespace(node), "addr", "del", old + "/24", "dev", LINK);
        }
        ip("-n", namespace(node), "addr", "add", host + "/24", "dev", LINK);
    }

    /**
     * Drops packets that arrive at a node from other nodes, until {@link #stopDropping} is called. Needs {@code nft}.
     *
     * @param match an nftables expression that selects the packets
     */
    public void drop(ClusterNode node, String match) throws IOException, InterruptedException {
        assumeTrue(Shell.has("nft"), "skipped: the program 'nft' (Debian: nftables) is missing");
        inside(node, "nft", """
                add table ip faults
                add chain ip faults arriving { type filter hook input priority 0; }
                add rule ip faults arriving iifname %s ip saddr != %s1 %s drop
                """.formatted(LINK, subnet, match));
    }

    public void stopDropping(ClusterNode node) throws IOException, InterruptedException {
        inside(node, "nft", "delete table ip faults");
    }

    /** Partitions a node from all other nodes, in both directions. */
    public void isolate(ClusterNode node) throws IOException, InterruptedException {
        isolate(node.name());
    }

    public void isolate(String node) throws IOException, InterruptedException {
        for (String other : addresses.keySet()) {
            if (!other.equals(node)) {
                cut(node, other);
                cut(other, node);
            }
        }
    }

    /** Drops all packets between two nodes, in both directions. */
    public void cutBetween(ClusterNode one, ClusterNode other) throws IOException, InterruptedException {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    /** Drops all packets that {@code from} sends to {@code to}. */
    public void cutOneWay(ClusterNode from, ClusterNode to) throws IOException, InterruptedException {
        cut(from.name(), to.name());
    }

    /** Limits the node's outbound bandwidth until {@link #speedUp} is called. */
    public void slowDown(ClusterNode node, int megabitsPerSecond) throws IOException, InterruptedException {
        String rate = megabitsPerSecond + "mbit";
        inside(
                node, "tc", "qdisc", "add", "dev", LINK, "root", "tbf", "rate", rate, "burst", "16kb", "latency",
                "300ms");
    }

    public void speedUp(ClusterNode node) throws IOException, InterruptedException {
        inside(node, "tc", "qdisc", "del", "dev", LINK, "root");
    }

    private void inside(ClusterNode node, String... command) throws IOException, InterruptedException {
        List<String> whole = new ArrayList<>(commandPrefix(node.name()));
        whole.addAll(List.of(command));
        Shell.require(whole);
    }

    /** Heals all network partitions. */
    public void heal() throws IOException, InterruptedException {
        for (String node : addresses.keySet()) {
            ip("-n", namespace(node), "neigh", "flush", "dev", LINK, "nud", "permanent");
        }
    }

    private void delete() throws IOException, InterruptedException {
        for (String node : addresses.keySet()) {
            ip("netns", "del", namespace(node)); // also deletes its veth interface
            Directories.delete(SETTINGS.resolve(namespace(node)));
        }
        ip("link", "del", bridge);
    }

    public void cut(String from, String to) throws IOException, InterruptedException {
        ip(
                "-n",
                namespace(from),
                "neigh",
                "replace",
                secondAddresses.getOrDefault(to, address(to).host()),
                "lladdr",
                NOBODYS_MAC,
                "dev",
                LINK,
                "nud",
                "permanent");
    }

    /** Returns the name of a node's network namespace. */
    public String namespace(String node) {
        return "qg" + id + "-" + node;
    }

    private static String freeSubnet() throws IOException, InterruptedException {
        String used = Shell.require(List.of("ip", "-o", "-4", "addr"));
        // Concurrent test runs start at different subnets.
        int first = (int) (ProcessHandle.current().pid() % SUBNETS);
        for (int i = 0; i < SUBNETS; i++) {
            String subnet = SUBNET_PREFIX + (first + i) % SUBNETS + ".";
            if (!used.contains(" " + subnet)) {
                return subnet;
            }
        }
        throw new IOException("all of " + SUBNET_PREFIX + "0.0/16 is in use");
    }

    /** Deletes the namespaces and bridges of aborted test runs. Deleting a namespace also deletes its veth pair. */
    private static void deleteLeftovers() throws IOException, InterruptedException {
        for (String line :
                Shell.run(List.of("ip", "netns", "list")).output().lines().toList()) {
            String name = line.split(" ", 2)[0];
            Matcher own = OWN_NAME.matcher(name);
            if (own.matches() && !isAlive(own.group(1))) {
                Shell.run(List.of("ip", "netns", "del", name));
                Directories.delete(SETTINGS.resolve(name));
            }
        }
        Path links = Path.of("/sys/class/net");
        List<Path> bridges = new ArrayList<>();
        try (var all = Files.newDirectoryStream(links, "qb*-*")) {
            all.forEach(bridges::add);
        }
        for (Path each : bridges) {
            String name = each.getFileName().toString();
            if (!isAlive(name.substring(2, name.indexOf('-')))) {
                Shell.run(List.of("ip", "link", "del", name));
            }
        }
    }

    private static boolean isAlive(String pid) {
        return Files.exists(Path.of("/proc", pid));
    }

    private static void ip(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments));
        Shell.require(command);
    }
}
