package dev.quorumgate.clustertests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * A cluster of node processes named n1, n2 and so on, which stop when the test ends. Tests may add and remove members,
 * and methods for all nodes use the current members. Thread-safe.
 */
public final class TestCluster {
    /** A long election timeout, for tests in which delays on a busy machine must not cause a leader change. */
    public static final String NO_ELECTION = "--raft.election-timeout=5s";

    private final Builder plan;
    private final Map<String, ClusterNode> nodes;

    private TestCluster(Builder plan, Map<String, ClusterNode> nodes) {
        this.plan = plan;
        this.nodes = new ConcurrentSkipListMap<>(nodes);
    }

    /** Creates a cluster from nodes with custom flags. The builder configures only the nodes that join later. */
    public static TestCluster of(Builder plan, List<ClusterNode> nodes) {
        return new TestCluster(plan, nodes.stream().collect(Collectors.toMap(ClusterNode::name, node -> node)));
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

        private final Map<String, List<String>> ownFlags = new TreeMap<>();
        private final Map<String, List<String>> ownPrefixes = new TreeMap<>();

        Builder(TestRun run) {
            this.run = run;
        }

        public Builder nodes(int number) {
            count = number;
            return this;
        }

        /** Adds flags for all nodes, replacing earlier flags of the same name. */
        public Builder flags(String... more) {
            add(flags, List.of(more));
            return this;
        }

        private static void add(List<String> flags, List<String> more) {
            for (String flag : more) {
                flags.removeIf(known -> name(known).equals(name(flag)));
                flags.add(flag);
            }
        }

        private static String name(String flag) {
            return flag.split("=", 2)[0];
        }

        /** Adds flags for one node, on top of the flags for all nodes. */
        public Builder flagsOf(String node, String... more) {
            ownFlags.computeIfAbsent(node, name -> new ArrayList<>()).addAll(List.of(more));
            return this;
        }

        /** Sets the command prefix of one node and of its replacements. */
        public Builder prefixOf(String node, List<String> prefix) {
            ownPrefixes.put(node, prefix);
            return this;
        }

        /** Clears the common flags, including the test defaults that shorten timeouts. */
        public Builder flagsOfTheProduct() {
            flags.clear();
            return this;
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
                addresses.put("n" + i, network.join("n" + i));
            }
            String members = addresses.entrySet().stream()
                    .map(each ->
                            network.advertised(each.getKey(), each.getValue()).member(each.getKey()))
                    .collect(Collectors.joining(","));
            Map<String, ClusterNode> nodes = new TreeMap<>();
            for (Map.Entry<String, NodeAddress> each : addresses.entrySet()) {
                nodes.put(each.getKey(), founder(each.getKey(), each.getValue(), members));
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
            NodeAddress address = network.join(name);
            ClusterNode node =
                    founder(name, address, network.advertised(name, address).member(name));
            node.start();
            awaitReady(node);
            return node;
        }

        private ClusterNode founder(String name, NodeAddress address, String members) {
            return node(
                    name, name, name, address, run.directory(name), List.of("--cluster.initial-members=" + members));
        }

        /**
         * Creates a node without starting it.
         *
         * @param label the name of the process, its log and its temporary directory
         * @param place the name of the node's host in the network
         */
        private ClusterNode node(
                String name, String label, String place, NodeAddress address, Path storage, List<String> membership) {
            List<String> command = new ArrayList<>(network.commandPrefix(place));
            command.addAll(ownPrefixes.getOrDefault(place, List.of()));
            command.addAll(program.command(run.temporary(label)));
            List<String> all = new ArrayList<>(List.of(
                    "--cluster.node-id=" + name,
                    "--web.listen-address=" + address.http(),
                    "--storage.path=" + storage));
            all.addAll(membership);
            add(all, network.flags(place));
            add(all, flags);
            add(all, ownFlags.getOrDefault(label, List.of()));
            command.addAll(all);
            NodeProcess process = run.process(label, command);
            return new ClusterNode(name, process, address, new Gateway(address.httpUri()), storage);
        }
    }

    /**
     * Adds a node with an empty data directory, configured to join the running members. Does not start the node.
     *
     * @param flags additional flags, which override the common flags
     */
    public ClusterNode join(String name, String... flags) throws IOException, InterruptedException {
        String label = freeLabel(name);
        return joining(name, label, label, plan.network.join(label), plan.run.directory(label), flags);
    }

    /** Adds a replacement for the named node, with the given address and data directory. Does not start the node. */
    public ClusterNode joinAt(NodeAddress address, Path storage, String name, String... flags) {
        return joining(name, freeLabel(name), name, address, storage, flags);
    }

    private ClusterNode joining(
            String name, String label, String place, NodeAddress address, Path storage, String... own) {
        String others = running().stream().map(node -> node.address().admin()).collect(Collectors.joining(","));
        List<String> membership = List.of(
                "--cluster.join=" + others,
                "--cluster.listen-address=" + address.raft(),
                "--cluster.advertise-address="
                        + plan.network.advertised(place, address).raft(),
                "--admin.listen-address=" + address.admin());
        plan.flagsOf(label, own);
        ClusterNode node = plan.node(name, label, place, address, storage, membership);
        nodes.put(label, node);
        return node;
    }

    /**
     * Returns an unused process name, because a node that rejoins under its old name needs a separate process and log.
     */
    private String freeLabel(String name) {
        String label = name;
        for (int i = 2; plan.run.hasProcess(label); i++) {
            label = name + "-" + i;
        }
        return label;
    }

    /** Removes a node from this object's node list, without stopping the node or changing the Raft membership. */
    public void forget(ClusterNode node) {
        nodes.values().remove(node);
    }

    /** Replaces a node in this object's node list. */
    public void exchange(ClusterNode old, ClusterNode coming) {
        nodes.replaceAll((label, node) -> node.equals(old) ? coming : node);
    }

    /**
     * Replaces a stopped initial member with a node that runs another program on the same address and data. Does not
     * start the node.
     */
    public ClusterNode withProgram(ClusterNode old, Program program) {
        ClusterNode coming = plan.program(program)
                .node(
                        old.name(),
                        freeLabel(old.name()),
                        old.name(),
                        old.address(),
                        old.storage(),
                        List.of("--cluster.initial-members=" + members()));
        exchange(old, coming);
        return coming;
    }

    /** Returns a CLI with the endpoints of all running nodes. */
    public Cli cli() {
        return Cli.of(
                plan.run, running().stream().map(node -> node.address().admin()).toList());
    }

    /** Creates the data directory of a stopped node from a backup. */
    public void restore(ClusterNode node, Path backup) throws Exception {
        cli().require(
                        "backup",
                        "restore",
                        backup.toString(),
                        "--storage.path=" + node.storage(),
                        "--node=" + node.name(),
                        "--members=" + members());
    }

    public ClusterNode node(String name) {
        ClusterNode node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("no node " + name + " among " + nodes.keySet());
        }
        return node;
    }

    public List<ClusterNode> all() {
        return List.copyOf(nodes.values());
    }

    public List<ClusterNode> running() {
        return nodes.values().stream().filter(ClusterNode::isRunning).toList();
    }

    public List<ClusterNode> except(ClusterNode one) {
        return nodes.values().stream().filter(node -> !node.equals(one)).toList();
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
    public String member(ClusterNode node) {
        return plan.network.advertised(node.name(), node.address()).member(node.name());
    }

    /** Formats all nodes as the value of {@code --cluster.initial-members}. */
    public String members() {
        return nodes.values().stream().map(this::member).collect(Collectors.joining(","));
    }

    /** Waits until each node is ready, which means that a quorum has confirmed that the node is up to date. */
    public void awaitAllReady() {
        nodes.values().forEach(TestCluster::awaitReady);
    }

    public static void awaitReady(ClusterNode node) {
        Waiting.until(node + " is ready", () -> {
            if (!node.isRunning()) {
                throw new IllegalStateException(node + " ended");
            }
            return node.gateway().isReady();
        });
    }

    /** Waits for a leader that a quorum confirms, and returns that node. */
    public ClusterNode leader() {
        return leaderAmong(all());
    }

    /** Waits until exactly one candidate is the leader, and returns that node. No candidate may be paused. */
    public static ClusterNode leaderAmong(List<ClusterNode> candidates) {
        List<ClusterNode> leaders = new ArrayList<>();
        Waiting.until("one of " + candidates + " leads", () -> {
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
        return running().stream().filter(node -> !node.equals(leader)).toList();
    }

    /**
     * Waits until all running nodes serve the same log index, asserts that their scrapes and state hashes are
     * identical, and returns the scrape.
     */
    public Response awaitEqualStates() {
        List<Response> scrapes = new ArrayList<>();
        Waiting.until("all nodes serve the same log index", () -> {
            scrapes.clear();
            for (ClusterNode node : running()) {
                scrapes.add(node.gateway().scrapePushed());
            }
            return scrapes.stream().allMatch(each -> each.status() == 200)
                    && scrapes.stream()
                                    .map(each -> each.header("Quorumgate-Applied-Index"))
                                    .distinct()
                                    .count()
                            == 1;
        });
        Response first = scrapes.get(0);
        assertThat(scrapes).allSatisfy(each -> {
            assertThat(each.header("Quorumgate-State-Hash")).isEqualTo(first.header("Quorumgate-State-Hash"));
            assertThat(each.text()).isEqualTo(first.text());
        });
        return first;
    }
}
