package dev.quorumgate.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.FreePorts;
import dev.quorumgate.cluster.model.GroupDigest;
import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.base.PeerRequests;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.ReadIndexResult;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.grpc.RpcChannels;
import dev.quorumgate.common.grpc.RpcServer;
import dev.quorumgate.proto.peer.IsMemberReply;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.storage.codec.Proposal;
import dev.quorumgate.storage.directory.BootstrapIds;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.NodeId;
import dev.quorumgate.storage.directory.NodeIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a node that may have lost its stored vote cannot vote again. The nodes run real bootstrap handshakes, but
 * no Raft.
 */
class InitialBootstrapTest {
    @TempDir
    Path temp;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private InitialMembers members;

    /** A node that only sends and serves bootstrap handshakes. */
    private final class Node implements AutoCloseable {
        final List<String> waitMessages = new CopyOnWriteArrayList<>();
        final DataDirectory directory;
        final RpcServer server;
        final InitialBootstrap bootstrap;
        final BootstrapHandshake handshake;

        Node(String name, InitialMembers initialMembers) throws IOException {
            this(
                    name,
                    initialMembers,
                    initialMembers.findByName(name).orElseThrow().adminPort());
        }

        Node(String name, InitialMembers initialMembers, int port) throws IOException {
            directory = DataDirectory.open(temp.resolve(name));
            DataDirectory.Identity identity = directory
                    .readIdentity()
                    .orElse(DataDirectory.Identity.forBootstrap(
                            name,
                            BootstrapIds.deriveHandshakeId(initialMembers.toCanonicalString()),
                            "folder-" + System.nanoTime(),
                            initialMembers.toCanonicalString()));
            directory.writeIdentity(identity);
            handshake = new BootstrapHandshake(new NodeIdentity(directory, identity), false);
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
            PeerEndpoint endpoint = new PeerEndpoint(
                    identity::clusterId,
                    handshake,
                    new StubPeerRequests(),
                    (index, withRefusedPushes, timeout) ->
                            CompletableFuture.failedFuture(new IOException("not asked here")),
                    new PeerNotifications() {
                        @Override
                        public void onMemberExiting(NodeId member, String reason) {}

                        @Override
                        public void onPushAdmissionDecision(boolean refused, long term) {}

                        @Override
                        public void onLeaderlessMember(NodeId id) {}

                        @Override
                        public void onForeignClusterRequest(String clusterId, String peerId) {}
                    },
                    fingerprints -> fingerprints);
            server = RpcServer.start(
                    address, Optional.empty(), LocalCallers.EVERYONE, 1 << 20, List.of(endpoint.bindService()));
            RpcChannels channels = new RpcChannels(Optional.empty());
            PeerClient client = new PeerClient(identity::clusterId, channels);
            resources.push(endpoint);
            resources.push(channels);
            resources.push(this);
            bootstrap = new InitialBootstrap(initialMembers, handshake, client);
        }

        /**
         * Runs the bootstrap on a dedicated thread, because the common pool may have only one thread on a two-core
         * machine.
         */
        CompletableFuture<Void> start() {
            return CompletableFuture.runAsync(
                    () -> {
                        try {
                            bootstrap.awaitCompletion(waitMessages::add);
                        } catch (IOException | InterruptedException e) {
                            throw new IllegalStateException(e.getMessage(), e);
                        }
                    },
                    task -> new Thread(task).start());
        }

        String clusterId() {
            return handshake.identity().clusterId();
        }

        boolean isBootstrapped() {
            return handshake.identity().hasParticipated();
        }

        @Override
        public void close() throws IOException {
            server.close();
            directory.close();
        }
    }

    @BeforeEach
    void chooseAddresses() {
        chooseAddresses("n1", "n2", "n3");
    }

    private void chooseAddresses(String... names) {
        List<Member> memberList = new ArrayList<>();
        for (String name : names) {
            memberList.add(new Member(name, "127.0.0.1", 1 + memberList.size(), FreePorts.allocate()));
        }
        members = new InitialMembers(memberList);
    }

    @AfterEach
    void closeAll() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    @Test
    void bootstrapWaitsForAllThreeMembers() throws Exception {
        Node first = new Node("n1", members);
        Node second = new Node("n2", members);
        CompletableFuture<Void> started = CompletableFuture.allOf(first.start(), second.start());
        await().until(() -> first.waitMessages.stream()
                .anyMatch(message -> message.startsWith("bootstrap is waiting for n3 to respond at 127.0.0.1:")));
        assertThat(started).isNotDone();

        new Node("n3", members).start().join();

        started.join();
        assertThat(first.isBootstrapped()).isTrue();
        assertThat(second.isBootstrapped()).isTrue();
    }

    /** The cluster ID is derived from the data directory IDs of all members. */
    @Test
    void bootstrapWaitsForAllFiveMembers() throws Exception {
        chooseAddresses("n1", "n2", "n3", "n4", "n5");
        List<Node> nodes = new ArrayList<>();
        for (String name : List.of("n1", "n2", "n3", "n4")) {
            nodes.add(new Node(name, members));
        }
        List<CompletableFuture<Void>> started = nodes.stream().map(Node::start).toList();
        await().until(() -> nodes.get(0).waitMessages.stream()
                .anyMatch(message -> message.startsWith("bootstrap is waiting for n5 to respond at 127.0.0.1:")));
        assertThat(started).noneMatch(CompletableFuture::isDone);

        nodes.add(new Node("n5", members));
        nodes.get(4).start().join();

        started.forEach(CompletableFuture::join);
        assertThat(nodes.stream().map(Node::clusterId).distinct()).hasSize(1);
    }

    @Test
    void recreatedClusterWithSameMembersGetsNewId() throws Exception {
        List<Node> first = bootstrapCluster();
        first.forEach(this::loseDataDirectory);
        List<Node> second = bootstrapCluster();

        assertThat(first.stream().map(Node::clusterId).distinct()).hasSize(1);
        assertThat(second.stream().map(Node::clusterId).distinct()).hasSize(1);
        assertThat(second.get(0).clusterId())
                .isNotEqualTo(first.get(0).clusterId())
                .isNotEqualTo(BootstrapIds.deriveHandshakeId(members.toCanonicalString()));
    }

    /** Simulates a node that crashed after responding to its peers' handshakes, but before completing its own. */
    @Test
    void lateMemberGetsSameClusterIdAsPeers() throws Exception {
        Node late = new Node("n3", members);
        Node first = new Node("n1", members);
        Node second = new Node("n2", members);
        CompletableFuture.allOf(first.start(), second.start()).join();

        late.start().join();

        assertThat(late.clusterId()).isEqualTo(first.clusterId()).isEqualTo(second.clusterId());
    }

    @Test
    void rejectsDataDirectoryOfEarlierClusterWithSameMembers() throws Exception {
        List<Node> earlier = bootstrapCluster();
        earlier.forEach(this::loseDataDirectory);
        List<Node> current = bootstrapCluster();
        current.get(1).handshake.recordQuorumConfirmation();
        loseDataDirectory(current.get(0));
        current.get(2).close();
        restoreDataDirectory(earlier.get(0));

        Node old = new Node("n1", members);

        assertThatThrownBy(() -> old.bootstrap.verifyDirectoryWithPeers(name -> true))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("'n2' at ")
                .hasMessageContaining(" knows member 'n1' by a different data directory (")
                .hasMessageContaining("Put back the data directory that 'n1' last used")
                .hasMessageContaining("quorumgate member replace n1");
    }

    /**
     * The member with the wrong data directory may start first after a power failure. It is harmless, because its
     * cluster ID differs.
     */
    @Test
    void startsEvenIfPeerHasDataDirectoryOfEarlierCluster() throws Exception {
        List<Node> earlier = bootstrapCluster();
        earlier.forEach(this::loseDataDirectory);
        List<Node> current = bootstrapCluster();
        loseDataDirectory(current.get(0));
        current.get(1).close();
        current.get(2).close();
        restoreDataDirectory(earlier.get(0));
        new Node("n1", members);

        Node second = new Node("n2", members);

        second.bootstrap.verifyDirectoryWithPeers(name -> true);
    }

    /**
     * Two clusters that early versions bootstrapped from the same member list share an ID, so Ratis cannot distinguish
     * them.
     */
    @Test
    void rejectsDataDirectoryMismatchIfClusterIdsAreEqual() throws Exception {
        String id = BootstrapIds.deriveHandshakeId(members.toCanonicalString());
        try (DataDirectory old = DataDirectory.open(temp.resolve("n1"));
                DataDirectory other = DataDirectory.open(temp.resolve("n2"))) {
            old.writeIdentity(new DataDirectory.Identity("n1", id, "old", members.toCanonicalString(), true));
            other.writeIdentity(new DataDirectory.Identity("n2", id, "folder-2", members.toCanonicalString(), true));
            other.recordMemberDirectoryId("n1", "new");
        }
        new Node("n2", members);

        Node old = new Node("n1", members);

        assertThatThrownBy(() -> old.bootstrap.verifyDirectoryWithPeers(name -> true))
                .hasMessageContaining("knows member 'n1' by a different data directory (new) than this one (old)");
    }

    @Test
    void restartsWithoutWaitingForAbsentMembers() throws Exception {
        List<Node> nodes = bootstrapCluster();
        nodes.get(0).close();
        nodes.get(1).close();
        nodes.get(2).close();

        new Node("n1", members).bootstrap.verifyDirectoryWithPeers(name -> true);
    }

    /** An unreachable member may be left over from an earlier restore of the same backup file. */
    @Test
    void restoredClusterWaitsForAllMembers() throws Exception {
        chooseAddresses("n1", "n2", "n3", "n4", "n5");
        for (Member member : members.members()) {
            try (DataDirectory restored = DataDirectory.open(temp.resolve(member.name()))) {
                restored.writeIdentity(DataDirectory.Identity.forRestore(
                        member.name(), "restored", "directory of " + member.name(), members.toCanonicalString()));
            }
        }
        List<Node> nodes = new ArrayList<>();
        for (String name : List.of("n1", "n2", "n3", "n4")) {
            nodes.add(new Node(name, members));
        }
        List<CompletableFuture<Void>> started = nodes.stream().map(Node::start).toList();
        await().untilAsserted(() -> assertThat(nodes)
                .allSatisfy(node -> assertThat(node.waitMessages)
                        .anyMatch(message ->
                                message.startsWith("bootstrap is waiting for n5 to respond at 127.0.0.1:"))));
        assertThat(started).noneMatch(CompletableFuture::isDone);

        new Node("n5", members).start().join();

        started.forEach(CompletableFuture::join);
    }

    @Test
    void rejectsWipedMember() throws Exception {
        loseDataDirectory(bootstrapCluster().get(2));

        Node wiped = new Node("n3", members);

        assertThatThrownBy(() -> wiped.start().join())
                .hasMessageContaining("member 'n3' is known to 'n")
                .hasMessageContaining("' with a different data directory")
                .hasMessageContaining("must not vote again under its old name");
    }

    /**
     * The replacement nodes reuse the names and addresses of initial members, but have no record of the original data
     * directories.
     */
    @Test
    void rejectsWipedMemberAfterPeersWereReplaced() throws Exception {
        for (String name : List.of("n1", "n2")) {
            try (DataDirectory replaced = DataDirectory.open(temp.resolve(name))) {
                replaced.writeIdentity(
                        DataDirectory.Identity.forJoin(name, "later", NodeId.of(name + "~0123abcd"), "there")
                                .withClusterId("the cluster's own")
                                .asActiveMember());
            }
            new Node(name, members);
        }

        Node wiped = new Node("n3", members);

        assertThatThrownBy(() -> wiped.start().join())
                .hasMessageContaining("belongs to a cluster that was bootstrapped without this data directory")
                .hasMessageContaining("quorumgate member replace n3");
    }

    @Test
    void wipedMemberWaitsForUnreachablePeerAndIsThenRejected() throws Exception {
        List<Node> nodes = bootstrapCluster();
        loseDataDirectory(nodes.get(2));
        nodes.get(0).close();
        nodes.get(1).close();
        Files.delete(temp.resolve("n2/members")); // n2 loses its record of n3
        new Node("n2", members);

        Node wiped = new Node("n3", members);
        CompletableFuture<Void> started = wiped.start();

        await().until(() -> wiped.waitMessages.stream()
                .anyMatch(message -> message.startsWith("bootstrap is waiting for n1 to respond at 127.0.0.1:")));
        assertThat(started).isNotDone();
        new Node("n1", members);
        assertThatThrownBy(started::join)
                .hasMessageContaining("member 'n3' is known to 'n1' with a different data directory");
    }

    @Test
    void handshakeDetectsWipedPeer() throws Exception {
        List<Node> nodes = bootstrapCluster();
        loseDataDirectory(nodes.get(2));
        Node wiped = new Node("n3", members);
        Node first = nodes.get(0);

        List<String> problems = new CopyOnWriteArrayList<>();
        Thread handshakeThread = new Thread(() -> {
            try {
                first.bootstrap.completeHandshakes(name -> true, problems::add);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        handshakeThread.start();
        await().untilAsserted(() -> assertThat(problems)
                .anySatisfy(message -> assertThat(message).startsWith("member 'n3' has a different data directory")));
        handshakeThread.interrupt();
        handshakeThread.join();

        assertThatThrownBy(() -> wiped.start().join()).hasMessageContaining("with a different data directory");
    }

    @Test
    void detectsDifferentMemberLists() throws Exception {
        new Node("n1", members);
        InitialMembers shorter = new InitialMembers(members.members().subList(0, 2));

        Node second = new Node("n2", shorter);

        assertThatThrownBy(() -> second.start().join())
                .hasMessageContaining(
                        "member lists differ: this node has '" + shorter.toCanonicalString() + "', 'n1' at")
                .hasMessageContaining("has '" + members.toCanonicalString() + "'");
    }

    @Test
    void restoredNodeRejectsOtherClusterWithSameMembers() throws Exception {
        new Node("n1", members);
        try (DataDirectory restored = DataDirectory.open(temp.resolve("n2"))) {
            restored.writeIdentity(
                    DataDirectory.Identity.forRestore("n2", "another", "folder-2", members.toCanonicalString()));
        }

        Node second = new Node("n2", members);

        assertThatThrownBy(() -> second.start().join())
                .hasMessageContaining("'n1' at ")
                .hasMessageContaining("belongs to another cluster with the same members");
    }

    @Test
    void detectsWrongMemberAtConfiguredAddress() throws Exception {
        new Node("n1", members, members.findByName("n2").orElseThrow().adminPort());

        Node third = new Node("n3", members);

        assertThatThrownBy(() -> third.start().join())
                .hasMessageContaining("member 'n2' is configured at 127.0.0.1:")
                .hasMessageContaining("but 'n1' responds there; correct --cluster.initial-members");
    }

    @Test
    void detectsDuplicateNodeName() throws Exception {
        new Node("n1", members, members.findByName("n2").orElseThrow().adminPort());
        Files.move(temp.resolve("n1"), temp.resolve("other machine"));

        Node duplicate = new Node("n1", members);

        assertThatThrownBy(() -> duplicate.start().join())
                .hasMessageContaining("is also named 'n1'; each member needs its own --cluster.node-id");
    }

    private List<Node> bootstrapCluster() throws IOException {
        List<Node> nodes = new ArrayList<>();
        for (Member member : members.members()) {
            nodes.add(new Node(member.name(), members));
        }
        CompletableFuture.allOf(nodes.stream().map(Node::start).toArray(CompletableFuture<?>[]::new))
                .join();
        return nodes;
    }

    private void loseDataDirectory(Node node) {
        try {
            node.close();
            Files.createDirectories(temp.resolve("lost"));
            Files.move(node.directory.path(), lostDirectoryPath(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void restoreDataDirectory(Node node) throws IOException {
        Files.move(lostDirectoryPath(node), node.directory.path());
    }

    private Path lostDirectoryPath(Node node) {
        return temp.resolve("lost").resolve(node.handshake.identity().incarnation());
    }

    /** A stub for the peer requests other than the handshake, which these tests never send. */
    private static final class StubPeerRequests implements PeerRequests {
        @Override
        public NodeId id() {
            throw new AssertionError("not asked for");
        }

        @Override
        public CompletableFuture<Long> appendBarrier() {
            return new CompletableFuture<>();
        }

        @Override
        public Optional<Iterator<GroupDigest>> groupDigests(long index) {
            return Optional.empty();
        }

        @Override
        public CompletableFuture<ProposeResult> propose(Proposal proposal, Duration forwardTimeout) {
            throw new AssertionError("not asked for");
        }

        @Override
        public CompletableFuture<ReadIndexResult> readIndex() {
            throw new AssertionError("not asked for");
        }

        @Override
        public Optional<Long> currentTerm() {
            return Optional.empty();
        }

        @Override
        public CompletableFuture<JoinReply> join(JoinRequest request) {
            throw new AssertionError("not asked for");
        }

        @Override
        public void notifyRemoved(NodeId removed, long configurationIndex, String removedBy) {
            throw new AssertionError("not asked for");
        }

        @Override
        public Optional<IsMemberReply> isMember(NodeId id) {
            return Optional.empty();
        }
    }
}
