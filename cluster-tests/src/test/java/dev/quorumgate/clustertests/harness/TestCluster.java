package dev.quorumgate.clustertests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of node processes named n1, n2 and so on, which stop when the test ends. Tests may add and remove members,
 * and methods for all nodes use the current members. Thread-safe.
 */
public final class TestCluster {
    /** A long election timeout, for tests in which delays on a busy machine must not cause a leader change. */
    public static final String LONG_ELECTION_TIMEOUT = "--raft.election-timeout=5s";

    private static final String CREDENTIALS = "etl:secret";
    private static final String USERS =
            "basic_auth_users: {etl: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2}\n";

    private final Builder builder;
    private final Map<String, ClusterNode> nodes;

    private TestCluster(Builder builder, Map<String, ClusterNode> nodes) {
        this.builder = builder;
        this.nodes = new ConcurrentSkipListMap<>(nodes);
    }

    /** Creates a cluster from nodes with custom flags. The builder configures only the nodes that join later. */
    public static TestCluster of(Builder builder, List<ClusterNode> nodes) {
        return new TestCluster(builder, nodes.stream().collect(Collectors.toMap(ClusterNode::name, node -> node)));
    }

    /** Configures the size, program, network and flags of a test cluster. */
    public static final class Builder {
        private final TestRun run;
        private int count = 3;
        private Program program = Program.QUORUMGATE;
        private Network network = Network.LOOPBACK;
        private final List<String> flags = new ArrayList<>(
                // Only tests that check responses during shutdown need a shutdown delay.
                List.of("--raft.election-timeout=1000ms", "--shutdown.delay=0s"));

        private final Map<String, List<String>> nodeFlags = new TreeMap<>();
        private final Map<String, List<String>> nodePrefixes = new TreeMap<>();
        private @Nullable Path operatorTls;

        Builder(TestRun run) {
            this.run = run;
        }

        public Builder nodes(int number) {
            count = number;
            return this;
        }

        /** Adds flags for all nodes, replacing earlier flags of the same name. */
        public Builder flags(String... extraFlags) {
            mergeFlags(flags, List.of(extraFlags));
            return this;
        }

        private static void mergeFlags(List<String> flags, List<String> extraFlags) {
            for (String flag : extraFlags) {
                flags.removeIf(existing -> flagName(existing).equals(flagName(flag)));
                flags.add(flag);
            }
        }

        private static String flagName(String flag) {
            return flag.split("=", 2)[0];
        }

        /** Adds flags for one node, on top of the flags for all nodes. */
        public Builder nodeFlags(String node, String... extraFlags) {
            nodeFlags.computeIfAbsent(node, name -> new ArrayList<>()).addAll(List.of(extraFlags));
            return this;
        }

        /** Sets the command prefix of one node and of its replacements. */
        public Builder commandPrefix(String node, List<String> prefix) {
            nodePrefixes.put(node, prefix);
            return this;
        }

        /** Clears the common flags, including the test defaults that shorten timeouts. */
        public Builder useProductionDefaults() {
            flags.clear();
            return this;
        }

        /** Enables TLS on all ports, and a password. The cluster's CLI and the nodes' HTTP clients use both. */
        public Builder secured() throws IOException, InterruptedException {
            TlsDirectory tls = TlsDirectory.create(run);
            operatorTls = tls.createOperator();
            Path webConfig = Files.writeString(tls.root().resolve("web.yml"), tls.webConfig() + USERS);
            return flags("--cluster.tls-dir=" + tls.node(), "--web.config.file=" + webConfig);
        }

        public Builder program(Program other) {
            program = other;
            return this;
        }

        public Builder network(Network other) {
            network = other;
            return this;
        }

        /** Creates the cluster without starting its nodes. */
        public TestCluster build() throws IOException, InterruptedException {
            Map<String, NodeAddress> addresses = new TreeMap<>();
            for (int i = 1; i <= count; i++) {
                addresses.put("n" + i, network.addNode("n" + i));
            }
            String members = addresses.entrySet().stream()
                    .map(entry -> network.advertisedAddress(entry.getKey(), entry.getValue())
                            .toMemberSpec(entry.getKey()))
                    .collect(Collectors.joining(","));
            Map<String, ClusterNode> nodes = new TreeMap<>();
            for (Map.Entry<String, NodeAddress> entry : addresses.entrySet()) {
                nodes.put(entry.getKey(), createInitialMember(entry.getKey(), entry.getValue(), members));
            }
            return new TestCluster(this, nodes);
        }

        /** Starts the cluster, and waits until all nodes are ready. */
        public TestCluster start() throws IOException, InterruptedException {
            TestCluster cluster = build();
            cluster.startAll();
            cluster.awaitAllReady();
            return cluster;
        }

        /** Starts a single-node cluster. A distinct node name lets it coexist with the test's other clusters. */
        public ClusterNode startSingle(String name) throws IOException, InterruptedException {
            NodeAddress address = network.addNode(name);
            ClusterNode node = createInitialMember(
                    name, address, network.advertisedAddress(name, address).toMemberSpec(name));
            node.start();
            awaitReady(node);
            return node;
        }

        private ClusterNode createInitialMember(String name, NodeAddress address, String members) {
            return createNode(
                    name, name, name, address, run.directory(name), List.of("--cluster.initial-members=" + members));
        }

        /**
         * Creates a node without starting it.
         *
         * @param processName the name of the process, its log and its temporary directory
         * @param host the name of the node's host in the network
         */
        private ClusterNode createNode(
                String name,
                String processName,
                String host,
                NodeAddress address,
                Path storage,
                List<String> membership) {
            List<String> command = new ArrayList<>(network.commandPrefix(host));
            if (!network.equals(Network.LOOPBACK)) {
                // The previous release would reject the flag.
                command.addAll(List.of("env", "QUORUMGATE_CLUSTER_INSECURE=true"));
            }
            command.addAll(nodePrefixes.getOrDefault(host, List.of()));
            command.addAll(program.command(run.tempDirectory(processName)));
            List<String> allFlags = new ArrayList<>(List.of(
                    "--cluster.node-id=" + name,
                    "--web.listen-address=" + address.http(),
                    "--storage.path=" + storage));
            allFlags.addAll(membership);
            mergeFlags(allFlags, network.listenFlags(host));
            mergeFlags(allFlags, flags);
            mergeFlags(allFlags, nodeFlags.getOrDefault(processName, List.of()));
            command.addAll(allFlags);
            NodeProcess process = run.newProcess(processName, command);
            Gateway gateway = operatorTls == null
                    ? new Gateway(address.httpUri())
                    : Gateway.withTlsAndAuth(URI.create("https://" + address.http()), CREDENTIALS);
            return new ClusterNode(name, process, address, gateway, storage);
        }
    }

    /**
     * Adds a node with an empty data directory, configured to join the running members. Does not start the node.
     *
     * @param flags additional flags, which override the common flags
     */
    public ClusterNode addJoiningNode(String name, String... flags) throws IOException, InterruptedException {
        String processName = unusedProcessName(name);
        return registerJoiningNode(
                name,
                processName,
                processName,
                builder.network.addNode(processName),
                builder.run.directory(processName),
                flags);
    }

    /** Adds a replacement for the named node, with the given address and data directory. Does not start the node. */
    public ClusterNode addJoiningNodeAt(NodeAddress address, Path storage, String name, String... flags) {
        return registerJoiningNode(name, unusedProcessName(name), name, address, storage, flags);
    }

    private ClusterNode registerJoiningNode(
            String name, String processName, String host, NodeAddress address, Path storage, String... extraFlags) {
        String joinAddresses =
                runningNodes().stream().map(node -> node.address().admin()).collect(Collectors.joining(","));
        List<String> membership = List.of(
                "--cluster.join=" + joinAddresses,
                "--cluster.listen-address=" + address.raft(),
                "--cluster.advertise-address="
                        + builder.network.advertisedAddress(host, address).raft(),
                "--admin.listen-address=" + address.admin());
        builder.nodeFlags(processName, extraFlags);
        ClusterNode node = builder.createNode(name, processName, host, address, storage, membership);
        nodes.put(processName, node);
        return node;
    }

    /**
     * Returns an unused process name, because a node that rejoins under its old name needs a separate process and log.
     */
    private String unusedProcessName(String name) {
        String processName = name;
        for (int i = 2; builder.run.hasProcess(processName); i++) {
            processName = name + "-" + i;
        }
        return processName;
    }

    /** Removes a node from this object's node list, without stopping the node or changing the Raft membership. */
    public void unregister(ClusterNode node) {
        nodes.values().remove(node);
    }

    /** Replaces a node in this object's node list. */
    public void replaceNode(ClusterNode old, ClusterNode replacement) {
        nodes.replaceAll((processName, node) -> node.equals(old) ? replacement : node);
    }

    /**
     * Replaces a stopped initial member with a node that runs another program on the same address and data. Does not
     * start the node.
     */
    public ClusterNode replaceProgram(ClusterNode old, Program program) {
        ClusterNode replacement = builder.program(program)
                .createNode(
                        old.name(),
                        unusedProcessName(old.name()),
                        old.name(),
                        old.address(),
                        old.storage(),
                        List.of("--cluster.initial-members=" + memberSpecs()));
        replaceNode(old, replacement);
        return replacement;
    }

    /** Returns a CLI with the endpoints of all running nodes. */
    public Cli cli() {
        return cliFor(runningNodes());
    }

    /** Returns a CLI with the endpoints of the given nodes. */
    public Cli cliFor(List<ClusterNode> endpoints) {
        Cli cli = Cli.of(
                builder.run,
                endpoints.stream().map(node -> node.address().admin()).toList());
        return builder.operatorTls == null ? cli : cli.withEnv("QUORUMGATE_TLS_DIR", builder.operatorTls.toString());
    }

    /** Creates the data directory of a stopped node from a backup. */
    public void restore(ClusterNode node, Path backup) throws Exception {
        cli().runChecked(
                        "backup",
                        "restore",
                        backup.toString(),
                        "--storage.path=" + node.storage(),
                        "--node=" + node.name(),
                        "--members=" + memberSpecs());
    }

    public ClusterNode node(String name) {
        ClusterNode node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("no node " + name + " among " + nodes.keySet());
        }
        return node;
    }

    public List<ClusterNode> allNodes() {
        return List.copyOf(nodes.values());
    }

    public List<ClusterNode> runningNodes() {
        return nodes.values().stream().filter(ClusterNode::isRunning).toList();
    }

    public List<ClusterNode> nodesExcept(ClusterNode excluded) {
        return nodes.values().stream().filter(node -> !node.equals(excluded)).toList();
    }

    /** Starts every node that is not running. */
    public void startAll() throws IOException {
        for (ClusterNode node : nodes.values()) {
            if (!node.isRunning()) {
                node.start();
            }
        }
    }

    /** Formats a node as an argument of {@code member replace}. */
    public String memberSpec(ClusterNode node) {
        return builder.network.advertisedAddress(node.name(), node.address()).toMemberSpec(node.name());
    }

    /** Formats all nodes as the value of {@code --cluster.initial-members}. */
    public String memberSpecs() {
        return nodes.values().stream().map(this::memberSpec).collect(Collectors.joining(","));
    }

    /** Waits until each node is ready, which means that a quorum has confirmed that the node is up to date. */
    public void awaitAllReady() {
        nodes.values().forEach(TestCluster::awaitReady);
    }

    public static void awaitReady(ClusterNode node) {
        Await.until(node + " is ready", () -> {
            if (!node.isRunning()) {
                throw new IllegalStateException(node + " ended");
            }
            return node.gateway().isReady();
        });
    }

    /** Waits for a leader that a quorum confirms, and returns that node. */
    public ClusterNode leader() {
        return leaderAmong(allNodes());
    }

    /** Waits until exactly one candidate is the leader, and returns that node. No candidate may be paused. */
    public static ClusterNode leaderAmong(List<ClusterNode> candidates) {
        List<ClusterNode> leaders = new ArrayList<>();
        Await.until("one of " + candidates + " leads", () -> {
            leaders.clear();
            for (ClusterNode node : candidates) {
                if (node.isRunning() && node.gateway().isLeader()) {
                    leaders.add(node);
                }
            }
            return leaders.size() == 1;
        });
        return leaders.get(0);
    }

    /** Waits for a leader, and returns the other running nodes. */
    public List<ClusterNode> followers() {
        ClusterNode leader = leader();
        return runningNodes().stream().filter(node -> !node.equals(leader)).toList();
    }

    /**
     * Waits until all running nodes serve the same log index, asserts that their scrapes and state hashes are
     * identical, and returns the scrape.
     */
    public Response awaitEqualStates() {
        List<Response> scrapes = new ArrayList<>();
        Await.until("all nodes serve the same log index", () -> {
            scrapes.clear();
            for (ClusterNode node : runningNodes()) {
                scrapes.add(node.gateway().scrapePushed());
            }
            return scrapes.stream().allMatch(scrape -> scrape.status() == 200)
                    && scrapes.stream()
                                    .map(scrape -> scrape.header("Quorumgate-Applied-Index"))
                                    .distinct()
                                    .count()
                            == 1;
        });
        Response first = scrapes.get(0);
        assertThat(scrapes).allSatisfy(scrape -> {
            assertThat(scrape.header("Quorumgate-State-Hash")).isEqualTo(first.header("Quorumgate-State-Hash"));
            assertThat(scrape.text()).isEqualTo(first.text());
        });
        return first;
    }
}
