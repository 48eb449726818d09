package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.FencingState;
import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.JoiningNode;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.ratis.PrivateField;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.ratis.server.RaftServer;

/**
 * A cluster of real {@link RaftNode}s in this JVM. Ratis uses loopback ports, and all other requests between members
 * are method calls. Ratis's hooks are static and identify a node by its id, so a JVM can run only one such cluster at a
 * time.
 */
public final class LocalCluster implements AutoCloseable {
    public static final UUID ID = UUID.randomUUID();
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** An election timeout that is long enough for a leader to keep its term on a busy machine. */
    public static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

    private final Path directory;
    private final InitialMembers initialMembers;
    private final Map<String, RaftNode> nodes = new ConcurrentHashMap<>();
    private final Map<NodeId, List<String>> faults = new ConcurrentHashMap<>();
    private volatile boolean dropsRemovalNotices;
    private Duration electionTimeout = ELECTION_TIMEOUT;
    private int joiningNodeCount;
    private int pushCount;

    /** Creates the members n1, n2 and so on, without starting them. */
    public LocalCluster(Path directory, int size) {
        this.directory = directory;
        this.initialMembers = new InitialMembers(IntStream.rangeClosed(1, size)
                .mapToObj(i -> TestSettings.member("n" + i))
                .toList());
    }

    /** Starts a cluster, and waits until all members have applied a first push. */
    public static LocalCluster of(Path directory, int size) throws Exception {
        LocalCluster cluster = new LocalCluster(directory, size);
        try {
            cluster.startAll();
            cluster.push();
            for (Member member : cluster.initialMembers.members()) {
                cluster.awaitAllPushes(member);
            }
            return cluster;
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    public InitialMembers initialMembers() {
        return initialMembers;
    }

    public Path dataDirectory(Member member) {
        return directory.resolve(member.id().toString());
    }

    /** Sets the election timeout of the members that start later. */
    public void setElectionTimeout(Duration timeout) {
        electionTimeout = timeout;
    }

    public void startAll() throws IOException {
        for (Member member : initialMembers.members()) {
            start(member);
        }
    }

    /** Starts or restarts a member with its own data directory. */
    public RaftNode start(Member member) throws IOException {
        TestSettings settings = new TestSettings(member, dataDirectory(member));
        return start(
                initialMembers.members().contains(member)
                        ? settings.initialMembers(initialMembers)
                        : settings.joinState(RaftSettings.JoinState.MEMBER));
    }

    public RaftNode start(TestSettings builder) throws IOException {
        RaftSettings settings = builder.electionTimeout(electionTimeout).build();
        RaftNode node = new RaftNode(
                settings,
                new NoticeDroppingLink(),
                Clock.systemUTC(),
                (fault, detail) -> faultsOf(settings.self()).add(fault + " " + detail),
                new AllowAllAdmission(),
                unloaded -> {},
                () -> "starting");
        nodes.put(node.id().toString(), node);
        node.start(ID);
        return node;
    }

    public void stop(Member member) throws IOException {
        Objects.requireNonNull(nodes.remove(member.id().toString())).close();
    }

    public RaftNode node(Member member) {
        return Objects.requireNonNull(nodes.get(member.id().toString()));
    }

    /** Returns the Ratis server inside a node. */
    public static RaftServer.Division ratisDivisionOf(RaftNode node) {
        RunningRaft running = (RunningRaft) ((CompletableFuture<?>) PrivateField.get(node, "started")).join();
        return (RaftServer.Division) PrivateField.get(running.division, "division");
    }

    /** Starts an empty node that waits to be added. */
    public Member startJoiningNode(String name) throws Exception {
        Member member = TestSettings.member("%s~%08d".formatted(name, ++joiningNodeCount));
        start(new TestSettings(member, dataDirectory(member)).joinState(RaftSettings.JoinState.JOINING));
        assertThat(requestJoin(member, Optional.empty()).hasWaiting()).isTrue();
        assertThat(node(leader()).joiningNodes()).extracting(JoiningNode::node).contains(member);
        return member;
    }

    /** Sends a node's join request to the leader. */
    public JoinReply requestJoin(Member member, Optional<NodeId> previousId) throws Exception {
        return awaitResult(node(leader())
                .join(JoinRequest.newBuilder()
                        .setClusterId(ID.toString())
                        .setNode(member.toProto())
                        .setFormerly(previousId.map(NodeId::toString).orElse(""))
                        .setLogFormatMax(LogFormat.NEWEST)
                        .setReady(true)
                        .build()));
    }

    /** Changes the membership, and returns the log index of the change. */
    public long changeMembership(ClusterConfiguration target) throws Exception {
        return awaitResult(node(leader()).changeConfiguration(members(), target, "test", progress -> {}));
    }

    public ClusterConfiguration members() {
        return node(leader()).configuration();
    }

    /** Waits for an unfenced leader that a quorum confirms, and returns that member. */
    public Member leader() {
        return await("a leader")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> nodes.values().stream()
                                .filter(node -> !node.fencingState().isFenced()
                                        && node.confirmLeadership().join())
                                .findFirst()
                                .flatMap(RaftNode::leader),
                        Optional::isPresent)
                .orElseThrow();
    }

    public List<Member> followers() {
        Member leader = leader();
        return node(leader).configuration().withoutMember(leader).voters();
    }

    public Member follower() {
        return followers().get(0);
    }

    public RaftStatus statusOf(Member member) {
        return node(member).status().orElseThrow();
    }

    /** Pushes a new group to the leader, and waits for the acknowledgement. */
    public void push() throws Exception {
        assertThat(awaitResult(pushTo(leader()))).isEqualTo(Outcome.ACCEPTED);
    }

    public CompletableFuture<Outcome> pushTo(Member member) {
        return node(member).commandLog().append(TestPushes.put(TestPushes.key("job" + pushCount++)));
    }

    /** Returns the number of groups pushed so far. */
    public int pushCount() {
        return pushCount;
    }

    /** Returns the number of groups that a linearizable read on the member sees. */
    public int readGroupCount(Member member) throws Exception {
        return awaitResult(node(member).readLinearizable()).byKey().size();
    }

    public void awaitAllPushes(Member member) {
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(node(member).latestView().byKey().size())
                                .as("groups of %s", member)
                                .isEqualTo(pushCount));
    }

    public void fence(Member member) {
        node(member)
                .setFencingState(new FencingState(
                        Optional.of(FencingState.Impairment.withPushForwarding("test")),
                        true,
                        Set.of(),
                        Set.of(),
                        Duration.ZERO,
                        Duration.ZERO,
                        Duration.ZERO));
    }

    public void unfence(Member member) {
        node(member).setFencingState(FencingState.HEALTHY);
    }

    public void dropRemovalNotices() {
        dropsRemovalNotices = true;
    }

    /** Returns the faults that would have terminated the member's process. */
    public List<String> faultsOf(Member member) {
        return faults.computeIfAbsent(member.id(), id -> new CopyOnWriteArrayList<>());
    }

    public static <T> T awaitResult(CompletableFuture<T> future) throws Exception {
        return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() throws IOException {
        try (Closer closer = Closer.create()) {
            nodes.values().forEach(closer::register);
        }
    }

    private final class NoticeDroppingLink extends InProcessPeerLink {
        NoticeDroppingLink() {
            super(nodes);
        }

        @Override
        public CompletableFuture<Void> notifyRemoved(
                Member removed, long configurationIndex, String removedBy, Duration timeout) {
            return dropsRemovalNotices
                    ? CompletableFuture.failedFuture(new IOException("dropped"))
                    : super.notifyRemoved(removed, configurationIndex, removedBy, timeout);
        }
    }
}
