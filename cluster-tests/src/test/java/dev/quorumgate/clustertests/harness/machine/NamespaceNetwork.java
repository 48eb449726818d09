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
    private static final String UNUSED_MAC = "02:00:00:00:00:ee";
    /** 198.18.0.0/15 is reserved for tests (RFC 2544). */
    private static final String SUBNET_PREFIX = "198.18.";

    private static final String SECOND_SUBNET_PREFIX = "198.19.";
    private static final int SUBNETS = 250;
    private static final int NEW_ADDRESS_OFFSET = 100;
    private static final int ETHERNET_HEADER_BYTES = 14;
    private static final String LINK = "eth0";
    private static final Path SETTINGS = Path.of("/etc/netns");
    private static final Pattern TEST_NAMESPACE = Pattern.compile("qg(\\d+)-.*");
    /** The local port and the peer's address and port in a line of {@code ss}, which may print IPv4 as IPv6. */
    private static final Pattern PEER_SOCKET =
            Pattern.compile(":(\\d+) +(?:\\[::ffff:)?(" + Pattern.quote(SECOND_SUBNET_PREFIX) + "[\\d.]+)]?:(\\d+)");

    private static final AtomicInteger count = new AtomicInteger();

    private final String id = ProcessHandle.current().pid() + "-" + count.incrementAndGet();
    private final String bridge = "qb" + id;
    private final String subnet;
    private final Map<String, NodeAddress> addresses = new LinkedHashMap<>();
    private final Map<String, String> secondaryAddresses = new LinkedHashMap<>();

    private NamespaceNetwork(String subnet) {
        this.subnet = subnet;
    }

    /** Creates the network, or skips the test if network namespaces are unavailable. */
    public static synchronized NamespaceNetwork create(TestRun run) throws IOException, InterruptedException {
        assumeTrue(Shell.isOnPath("ip"), "skipped: the program 'ip' (Debian: iproute2) is missing");
        deleteLeftovers();
        String probe = "qg" + ProcessHandle.current().pid() + "-probe";
        Shell.Result allowed = Shell.run(List.of("ip", "netns", "add", probe));
        assumeTrue(
                allowed.succeeded(),
                "skipped: no network namespaces can be made here, that needs root: "
                        + allowed.output().strip());
        runIp("netns", "del", probe);
        NamespaceNetwork network = new NamespaceNetwork(findFreeSubnet());
        run.addCleanup(network::delete);
        runIp("link", "add", network.bridge, "type", "bridge");
        runIp("addr", "add", network.subnet + "1/24", "dev", network.bridge);
        runIp("link", "set", network.bridge, "up");
        return network;
    }

    @Override
    public NodeAddress addNode(String node) throws IOException, InterruptedException {
        int number = addresses.size() + 1;
        String namespace = namespace(node);
        String hostInterface = "qv" + id + "-" + number;
        NodeAddress address = new NodeAddress(subnet + (10 + number), 9091, 9191, 9192);
        addresses.put(node, address);
        runIp("netns", "add", namespace);
        runIp("link", "add", hostInterface, "type", "veth", "peer", "name", LINK, "netns", namespace);
        runIp("link", "set", hostInterface, "master", bridge);
        runIp("link", "set", hostInterface, "up");
        runIp("-n", namespace, "addr", "add", address.host() + "/24", "dev", LINK);
        runIp("-n", namespace, "link", "set", LINK, "up");
        runIp("-n", namespace, "link", "set", "lo", "up");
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
    public NodeAddress changeAddress(String node) throws IOException, InterruptedException {
        NodeAddress old = address(node);
        int number = Integer.parseInt(old.host().substring(subnet.length()));
        NodeAddress moved = new NodeAddress(
                subnet + (number + NEW_ADDRESS_OFFSET), old.httpPort(), old.raftPort(), old.adminPort());
        runIp("-n", namespace(node), "addr", "del", old.host() + "/24", "dev", LINK);
        runIp("-n", namespace(node), "addr", "add", moved.host() + "/24", "dev", LINK);
        addresses.put(node, moved);
        return moved;
    }

    /** Assigns a node an address in a secondary subnet, which only the nodes use. */
    void addSecondaryAddress(String node) throws IOException, InterruptedException {
        setSecondaryAddress(node, address(node).host().replace(SUBNET_PREFIX, SECOND_SUBNET_PREFIX));
    }

    /** Returns the secondary IP addresses by node name. */
    Map<String, String> secondaryAddresses() {
        return Map.copyOf(secondaryAddresses);
    }

    void swapSecondaryAddresses(String first, String other) throws IOException, InterruptedException {
        String firstAddress = Objects.requireNonNull(secondaryAddresses.get(first));
        setSecondaryAddress(first, Objects.requireNonNull(secondaryAddresses.get(other)));
        setSecondaryAddress(other, firstAddress);
        // Real machines announce a new address to their neighbours.
        for (String node : addresses.keySet()) {
            runIp("-n", namespace(node), "neigh", "flush", "dev", LINK);
        }
    }

    private void setSecondaryAddress(String node, String host) throws IOException, InterruptedException {
        String old = secondaryAddresses.put(node, host);
        if (old != null) {
            runIp("-n", namespace(node), "addr", "del", old + "/24", "dev", LINK);
        }
        runIp("-n", namespace(node), "addr", "add", host + "/24", "dev", LINK);
    }

    /**
     * Drops packets that arrive at a node from other nodes, until {@link #stopDropping} is called. Needs {@code nft}.
     *
     * @param match an nftables expression that selects the packets
     */
    public void dropPackets(ClusterNode node, String match) throws IOException, InterruptedException {
        assumeTrue(Shell.isOnPath("nft"), "skipped: the program 'nft' (Debian: nftables) is missing");
        runInNamespace(node, "nft", """
                add table ip faults
                add chain ip faults arriving { type filter hook input priority 0; }
                add rule ip faults arriving iifname %s ip saddr != %s1 %s drop
                """.formatted(LINK, subnet, match));
    }

    public void stopDropping(ClusterNode node) throws IOException, InterruptedException {
        runInNamespace(node, "nft", "delete table ip faults");
    }

    /** Partitions a node from all other nodes, in both directions. */
    public void isolate(ClusterNode node) throws IOException, InterruptedException {
        isolate(node.name());
    }

    public void isolate(String node) throws IOException, InterruptedException {
        for (String other : addresses.keySet()) {
            if (!other.equals(node)) {
                cutLink(node, other);
                cutLink(other, node);
            }
        }
    }

    /** Drops all packets between two nodes, in both directions. */
    public void cutBetween(ClusterNode first, ClusterNode other) throws IOException, InterruptedException {
        cutOneWay(first, other);
        cutOneWay(other, first);
    }

    /** Drops all packets that {@code from} sends to {@code to}. */
    public void cutOneWay(ClusterNode from, ClusterNode to) throws IOException, InterruptedException {
        cutLink(from.name(), to.name());
    }

    /** Blocks the connections from a node to one port of another. Unlike {@link #dropPackets}, needs no {@code nft}. */
    public void blockPort(ClusterNode from, ClusterNode to, int port) throws IOException, InterruptedException {
        changePortRule("add", from, to, port);
    }

    public void unblockPort(ClusterNode from, ClusterNode to, int port) throws IOException, InterruptedException {
        changePortRule("del", from, to, port);
    }

    private void changePortRule(String action, ClusterNode from, ClusterNode to, int port)
            throws IOException, InterruptedException {
        String rule = "rule %s to %s ipproto tcp dport %s prohibit"
                .formatted(action, to.address().host(), port);
        runInNamespace(from, ("ip " + rule).split(" ", -1));
    }

    /** One direction of a TCP connection: what a node sends from one of its ports to a port of another node. */
    public record Flow(String node, String sourcePort, String destination, String destinationPort) {}

    /** Returns the flows between the nodes' secondary addresses, which the members of a {@link DnsNetwork} use. */
    public List<Flow> listPeerFlows() throws IOException, InterruptedException {
        List<Flow> flows = new ArrayList<>();
        for (String node : addresses.keySet()) {
            Matcher socket = PEER_SOCKET.matcher(
                    Shell.runChecked(List.of("ss", "-N", namespace(node), "-Htn", "state", "established")));
            while (socket.find()) {
                flows.add(new Flow(node, socket.group(1), socket.group(2), socket.group(3)));
            }
        }
        return flows;
    }

    /**
     * Delays the data of some flows until {@link #release} is called, without affecting others. Their packets
     * are dropped, so the data arrives with the next TCP retransmission.
     */
    public void hold(List<Flow> flows) throws IOException, InterruptedException {
        changeFlowRules("add", flows);
    }

    public void release(List<Flow> flows) throws IOException, InterruptedException {
        changeFlowRules("del", flows);
    }

    /** Runs one process for each node, because one for each flow would take longer than the delays. */
    private void changeFlowRules(String action, List<Flow> flows) throws IOException, InterruptedException {
        for (String node : flows.stream().map(Flow::node).distinct().toList()) {
            String rules = flows.stream()
                    .filter(flow -> flow.node.equals(node))
                    .map(flow -> "rule %s to %s ipproto tcp sport %s dport %s blackhole\n"
                            .formatted(action, flow.destination, flow.sourcePort, flow.destinationPort))
                    .collect(Collectors.joining());
            Shell.Result result = Shell.run(List.of("ip", "-n", namespace(node), "-batch", "-"), Map.of(), rules);
            if (!result.succeeded()) {
                throw new IOException("cannot change the routing rules of " + node + ": " + result.output());
            }
        }
    }

    /** Limits the node's outbound bandwidth until {@link #removeBandwidthLimit} is called. */
    public void limitBandwidth(ClusterNode node, int megabitsPerSecond) throws IOException, InterruptedException {
        String rate = megabitsPerSecond + "mbit";
        runInNamespace(
                node, "tc", "qdisc", "add", "dev", LINK, "root", "tbf", "rate", rate, "burst", "16kb", "latency",
                "300ms");
    }

    /**
     * Silently drops the node's outbound packets above the given size, as a network with a smaller MTU does. The
     * queue rejects any frame that exceeds its bucket.
     */
    public void dropPacketsAbove(ClusterNode node, int bytes) throws IOException, InterruptedException {
        String frame = String.valueOf(bytes + ETHERNET_HEADER_BYTES);
        runInNamespace(
                node, "tc", "qdisc", "add", "dev", LINK, "root", "tbf", "rate", "100mbit", "burst", frame, "latency",
                "300ms");
    }

    public void removeBandwidthLimit(ClusterNode node) throws IOException, InterruptedException {
        runInNamespace(node, "tc", "qdisc", "del", "dev", LINK, "root");
    }

    private void runInNamespace(ClusterNode node, String... command) throws IOException, InterruptedException {
        List<String> fullCommand = new ArrayList<>(commandPrefix(node.name()));
        fullCommand.addAll(List.of(command));
        Shell.runChecked(fullCommand);
    }

    /** Heals all network partitions. */
    public void heal() throws IOException, InterruptedException {
        for (String node : addresses.keySet()) {
            runIp("-n", namespace(node), "neigh", "flush", "dev", LINK, "nud", "permanent");
        }
    }

    private void delete() throws IOException, InterruptedException {
        for (String node : addresses.keySet()) {
            runIp("netns", "del", namespace(node)); // also deletes its veth interface
            Directories.delete(SETTINGS.resolve(namespace(node)));
        }
        runIp("link", "del", bridge);
    }

    public void cutLink(String from, String to) throws IOException, InterruptedException {
        runIp(
                "-n",
                namespace(from),
                "neigh",
                "replace",
                secondaryAddresses.getOrDefault(to, address(to).host()),
                "lladdr",
                UNUSED_MAC,
                "dev",
                LINK,
                "nud",
                "permanent");
    }

    /** Returns the name of a node's network namespace. */
    public String namespace(String node) {
        return "qg" + id + "-" + node;
    }

    private static String findFreeSubnet() throws IOException, InterruptedException {
        String used = Shell.runChecked(List.of("ip", "-o", "-4", "addr"));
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
            Matcher matcher = TEST_NAMESPACE.matcher(name);
            if (matcher.matches() && !isAlive(matcher.group(1))) {
                Shell.run(List.of("ip", "netns", "del", name));
                Directories.delete(SETTINGS.resolve(name));
            }
        }
        Path links = Path.of("/sys/class/net");
        List<Path> bridges = new ArrayList<>();
        try (var entries = Files.newDirectoryStream(links, "qb*-*")) {
            entries.forEach(bridges::add);
        }
        for (Path bridgePath : bridges) {
            String name = bridgePath.getFileName().toString();
            if (!isAlive(name.substring(2, name.indexOf('-')))) {
                Shell.run(List.of("ip", "link", "del", name));
            }
        }
    }

    private static boolean isAlive(String pid) {
        return Files.exists(Path.of("/proc", pid));
    }

    private static void runIp(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments));
        Shell.runChecked(command);
    }
}
