package dev.quorumgate.cluster.raft.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.MoreExecutors;
import dev.quorumgate.FreePorts;
import dev.quorumgate.cluster.model.ChangeUnderWayException;
import dev.quorumgate.cluster.model.Configuration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Members;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.SilentMemberException;
import dev.quorumgate.cluster.model.WaitingNode;
import dev.quorumgate.cluster.raft.AnyWrite;
import dev.quorumgate.cluster.raft.Neighbours;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.Groups;
import dev.quorumgate.storage.folder.NodeId;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: members are added and removed one at a time, under any leader, and all voters have the same data. Method: several nodes with
 * the real Ratis in one process; their other requests to each other need no network.
 */
@Tag("slow")
class RatisMembershipTest {
    private static final UUID CLUSTER = UUID.randomUUID();
    private static final long TIMEOUT_SECONDS = 30;

    @TempDir
    Path folder;

    private Members founders;
    private final Map<String, RaftNode> nodes = new ConcurrentHashMap<>();
    private final Map<String, List<String>> faults = new ConcurrentHashMap<>();
    private volatile boolean goodbyesAreLost;
    private int pushes;

    @BeforeEach
    void found() throws Exception {
        List<Member> all = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            all.add(new Member("n" + i, "127.0.0.1", FreePorts.take(), i));
        }
        founders = new Members(all);
        for (Member member : all) {
            start(member, Optional.of(founders), RaftSettings.JoinState.MEMBER, member.name());
        }
        push();
    }

    @AfterEach
    void end() throws IOException {
        for (RaftNode node : nodes.values()) {
            node.close();
        }
    }

    @Test
    void anAddedMemberGetsAVoteThatCounts() throws Exception {
        Member coming = newcomer("n4");
        RaftNode node = node(coming.id());

        change(members().adding(coming));

        await().until(node::isMember);
        assertThat(role(node)).isEqualTo(RaftStatus.Role.NON_VOTER);
        assertThat(members().nonVoters()).containsExactly(coming);
        assertThat(readOf(node)).isEqualTo(pushes);

        change(members().promoting(coming));
        await().until(() -> role(node) != RaftStatus.Role.NON_VOTER);
        for (String name : List.of("n1", "n2")) {
            stop(NodeId.of(name));
            push();
            change(members().without(members().named(name).orElseThrow()));
        }

        // Two are left, and a majority of two is both.
        push();
        assertThat(readOf(node)).isEqualTo(pushes);
    }

    @Tag("long")
    @Test
    void nonVotersStayNonVotersAfterRestartsAndChanges() throws Exception {
        Member fourth = newcomer("n4");
        change(members().adding(fourth));
        Member fifth = newcomer("n5");
        change(members().adding(fifth));
        stop(fourth.id());
        push();

        RaftNode again = start(fourth, Optional.empty(), RaftSettings.JoinState.MEMBER, "new-n4");

        await().until(again::isMember);
        assertThat(members().nonVoters()).containsExactly(fourth, fifth);
        await().untilAsserted(() -> assertThat(readOf(again)).isEqualTo(pushes));
        assertThat(role(again)).isEqualTo(RaftStatus.Role.NON_VOTER);
    }

    @Test
    void replacesALostMemberWithOneOfTheSameName() throws Exception {
        stop(NodeId.of("n3"));
        Member coming = newcomer("n3");

        change(members().without(members().named("n3").orElseThrow()));
        change(members().addingVoter(coming));

        RaftNode node = node(coming.id());
        await().until(node::isMember);
        assertThat(members().voters()).hasSize(3).contains(coming);
        stop(leader().configuration().named("n1").orElseThrow().id());
        push(); // the new one is needed for that
        await().untilAsserted(() -> assertThat(readOf(node)).isEqualTo(pushes));
    }

    @Test
    void acceptsAMemberWithItsDataAtANewAddress() throws Exception {
        Member leaving = follower();
        NodeId before = leaving.id();
        await().until(() -> node(before).latest().byKey().size() == pushes);
        stop(before);
        // Nothing is written meanwhile: it has all that there is.
        Member moved = new Member(NodeId.of(before + "~00000001"), "127.0.0.1:" + FreePorts.take(), "127.0.0.1:22");
        RaftNode node = start(moved, Optional.empty(), RaftSettings.JoinState.MOVING, before.name());
        assertThat(announce(moved, Optional.of(before)).hasWaiting()).isTrue();

        change(members().without(leaving));
        JoinReply meanwhile = announce(moved, Optional.of(before));
        assertThat(meanwhile.getWaiting().getNextStep()).startsWith("quorumgate member replace " + before.name() + " ");
        change(members().addingVoter(moved));

        await().until(node::isMember);
        assertThat(readOf(node)).isEqualTo(pushes);
        assertThat(announce(moved, Optional.of(before)).hasMemberSince()).isTrue();
    }

    @Test
    void aRemovedMemberLearnsWhoRemovedIt() throws Exception {
        NodeId leader = leaderId();
        NodeId victim = members().voters().stream()
                .map(Member::id)
                .filter(id -> !id.equals(leader))
                .findFirst()
                .orElseThrow();

        long index = change(members().without(members().named(victim.name()).orElseThrow()));

        await().until(() -> !faultsOf(victim).isEmpty());
        assertThat(faultsOf(victim).get(0))
                .startsWith("REMOVED this node, " + victim + ", was removed from cluster " + CLUSTER)
                // A change has two entries, and the member may have seen only the first one.
                .containsAnyOf(" at log index " + (index - 1), " at log index " + index)
                .contains("' is kept. To take part again give it an empty --storage.path");
    }

    @Tag("long")
    @Test
    void learnsThatItWasRemovedWhileItWasDown() throws Exception {
        Member listener = newcomer("n4");
        change(members().adding(listener));
        await().until(node(listener.id())::isMember);
        stop(listener.id());
        change(members().without(listener));

        start(listener, Optional.empty(), RaftSettings.JoinState.MEMBER, "new-n4");

        await().atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
                .until(() -> !faultsOf(listener.id()).isEmpty());
        assertThat(faultsOf(listener.id()).get(0)).startsWith("REMOVED this node, n4, was removed");
    }

    /** Ratis lets it wait then, for ever. */
    @Tag("long")
    @Test
    void learnsItsRemovalFromTheFirstHalfOfAChange() throws Exception {
        goodbyesAreLost = true;
        Member victim = follower();
        change(members().without(victim));
        stop(victim.id());
        faultsOf(victim.id()).clear();

        start(victim, Optional.of(founders), RaftSettings.JoinState.MEMBER, victim.name());

        await().atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
                .until(() -> !faultsOf(victim.id()).isEmpty());
        assertThat(faultsOf(victim.id()).get(0)).startsWith("REMOVED this node, " + victim.name() + ", was removed");
    }

    @Tag("long")
    @Test
    void resumesReplicationAfterAnUnreachableMemberWasNotAdded() throws Exception {
        Member fourth = newcomer("n4");
        change(members().adding(fourth));
        Configuration before = members();
        Member nobody = new Member(NodeId.of("n9~00000009"), "127.0.0.1:" + FreePorts.take(), "127.0.0.1:9");

        assertThatThrownBy(() -> change(before.adding(nobody)))
                .cause()
                .isInstanceOf(SilentMemberException.class)
                .hasMessageContaining("can the leader reach n9 at " + nobody.raftAddress());

        assertThat(members().all()).isEqualTo(before.all());
        push();
        await().atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
                .until(() -> node(fourth.id()).latest().byKey().size() == pushes);
    }

    /** Without a change of the leader, this one would go on for ever, and no other one could be made. */
    @Tag("long")
    @Test
    void endsAChangeWhoseNewMemberGetsNoEntries() throws Exception {
        Configuration before = members();
        Member nobody = new Member(NodeId.of("n9~00000009"), "127.0.0.1:" + FreePorts.take(), "127.0.0.1:9");
        CompletableFuture<Long> changed = leader().change(before, before.adding(nobody), "test", progress -> {});
        await().until(() -> endSender(leader(), nobody.id()));

        assertThatThrownBy(() -> changed.get(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(NotLeaderException.class);
        change(members().adding(newcomer("n4")));
    }

    /** Does what Ratis does by itself when the next entry for a member is deleted just as it is read. */
    private static boolean endSender(RaftNode leader, NodeId to) throws ReflectiveOperationException {
        Object state = ((AtomicReference<?>) valueOf(valueOf(ratisOf(leader), "role"), "leaderState")).get();
        Method senders = state.getClass().getDeclaredMethod("getLogAppenders");
        senders.setAccessible(true);
        Optional<LogAppender> found = ((Stream<?>) senders.invoke(state))
                .map(LogAppender.class::cast)
                .filter(each -> each.getFollower().getId().toString().equals(to.toString()))
                .findFirst();
        found.ifPresent(sender -> ((LeaderState) state).restart(sender));
        return found.isPresent();
    }

    private static Object ratisOf(RaftNode node) throws ReflectiveOperationException {
        Object running = ((CompletableFuture<?>) valueOf(node, "started")).join();
        return valueOf(valueOf(running, "division"), "division");
    }

    private static Object valueOf(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return Objects.requireNonNull(field.get(owner));
    }

    @Test
    void appliesOneChangeAtATime() throws Exception {
        Configuration before = members();
        Member fourth = newcomer("n4");
        change(before.adding(fourth));

        assertThatThrownBy(() -> leader().change(before, before.adding(newcomer("n5")), "test", progress -> {})
                        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(ChangeUnderWayException.class);
        assertThat(members().nonVoters()).containsExactly(fourth);
    }

    /** Ratis would make that change, and could split the cluster when the leader changes in the middle of it. */
    @Test
    void refusesAChangeOfTwoVotersAtOnce() throws Exception {
        Member fourth = newcomer("n4");
        Configuration before = members();
        Member follower = follower();

        assertThatThrownBy(() -> change(before.replacing(follower, fourth)))
                .cause()
                .hasMessageContaining("more than one voter would differ");
        assertThat(members()).isEqualTo(before);
        change(before.addingVoter(fourth));

        assertThat(members().voters()).hasSize(4);
    }

    /** Ratis finds that out too late, and would make no change any more. */
    @Test
    void refusesTwoMembersWithOneName() throws Exception {
        Member fourth = newcomer("n4");

        assertThatThrownBy(() -> change(members().adding(fourth).adding(fourth)))
                .cause()
                .hasMessage("two members would have the same name");
        change(members().adding(fourth));

        assertThat(members().nonVoters()).containsExactly(fourth);
    }

    @Tag("long")
    @Test
    void transfersLeadershipToTheNamedMember() throws Exception {
        NodeId before = leaderId();
        NodeId heir = members().voters().stream()
                .map(Member::id)
                .filter(id -> !id.equals(before))
                .findFirst()
                .orElseThrow();

        Member leader = leader().transferLeadership(heir, Duration.ofSeconds(5)).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);

        assertThat(leader.id()).isEqualTo(heir);
        push();
    }

    @Test
    void takesPushesAfterATransferThatFailsAtOnce() throws Exception {
        RaftNode leader = leader();
        NodeId gone = follower().id();
        long last = leader.status().orElseThrow().appliedIndex();
        await().until(() -> node(gone).status().orElseThrow().appliedIndex() >= last);
        stop(gone);
        // Without a thread of its own, the request to the member fails before Ratis looks at it. Otherwise that is a
        // race.
        Object ratis = ratisOf(leader);
        Field executor = ratis.getClass().getDeclaredField("serverExecutor");
        executor.setAccessible(true);
        Object usual = executor.get(ratis);
        executor.set(ratis, MoreExecutors.newDirectExecutorService());
        CompletableFuture<Member> transfer = leader.transferLeadership(gone, Duration.ofSeconds(1));
        executor.set(ratis, usual);

        assertThatThrownBy(() -> transfer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .hasMessageContaining("COMPLETED_EXCEPTIONALLY");
        push();
    }

    @Test
    void aBlockedSenderDoesNotKeepALeaderFromSteppingDown() throws Exception {
        RaftNode leader = leader();
        RaftServer.Division ratis = (RaftServer.Division) ratisOf(leader);
        AtomicBoolean isBlocked = new AtomicBoolean();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        CodeInjectionForTesting.put(
                GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST,
                (from, to, request) -> Thread.currentThread().getName().startsWith(ratis.getMemberId() + "->")
                        && !isBlocked.getAndSet(true)
                        && released.join());
        try {
            await().untilTrue(isBlocked);

            assertThat(leader.stepDown(Duration.ofSeconds(TIMEOUT_SECONDS)))
                    .succeedsWithin(Duration.ofSeconds(TIMEOUT_SECONDS));
            push();
        } finally {
            released.complete(true);
            CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
        }
    }

    /** A node with an empty folder, waiting. */
    private Member newcomer(String name) throws Exception {
        Member coming = new Member(
                NodeId.of(name + "~0000000" + nodes.size()),
                "127.0.0.1:" + FreePorts.take(),
                "127.0.0.1:" + nodes.size());
        start(coming, Optional.empty(), RaftSettings.JoinState.JOINING, "new-" + name);
        assertThat(announce(coming, Optional.empty()).hasWaiting()).isTrue();
        assertThat(leader().waiting()).extracting(WaitingNode::node).contains(coming);
        return coming;
    }

    private JoinReply announce(Member node, Optional<NodeId> formerly) throws Exception {
        JoinRequest request = JoinRequest.newBuilder()
                .setClusterId(CLUSTER.toString())
                .setNode(node.toMessage())
                .setFormerly(formerly.map(NodeId::toString).orElse(""))
                .setLogFormatMax(LogFormat.NEWEST)
                .setReady(true)
                .build();
        // Anybody may be asked.
        return leader().join(request).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private RaftNode start(Member self, Optional<Members> founders, RaftSettings.JoinState standing, String data)
            throws IOException {
        RaftSettings settings = new RaftSettings(
                self,
                founders,
                standing,
                false,
                "127.0.0.1",
                Integer.parseInt(self.raftAddress().substring("127.0.0.1:".length())),
                Optional.empty(),
                folder.resolve(data),
                1 << 20,
                Duration.ofSeconds(15),
                Duration.ofSeconds(15),
                // Ends the rule of a leader that a busy machine holds up for longer.
                Duration.ofSeconds(2),
                20_000,
                64 << 20);
        RaftNode node = new RaftNode(
                settings,
                new Neighbours(nodes) {
                    @Override
                    public CompletableFuture<Void> notifyRemoved(
                            Member removed, long configurationIndex, String by, Duration timeout) {
                        return goodbyesAreLost
                                ? CompletableFuture.failedFuture(new IOException("lost"))
                                : super.notifyRemoved(removed, configurationIndex, by, timeout);
                    }
                },
                Clock.systemUTC(),
                (fault, detail) -> faultsOf(self.id()).add(fault + " " + detail),
                new AnyWrite(),
                unloaded -> {},
                () -> "starting");
        nodes.put(self.id().toString(), node);
        node.start(CLUSTER);
        return node;
    }

    private void stop(NodeId id) throws IOException {
        RaftNode gone = node(id);
        nodes.remove(id.toString());
        gone.close();
    }

    private RaftNode node(NodeId id) {
        return Objects.requireNonNull(nodes.get(id.toString()));
    }

    private long change(Configuration to) throws Exception {
        Configuration from = members();
        return leader().change(from, to, "test", progress -> {}).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private Configuration members() {
        return leader().configuration();
    }

    private Member follower() {
        NodeId leader = leaderId();
        return members().voters().stream()
                .filter(member -> !member.id().equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private NodeId leaderId() {
        RaftNode leader = leader();
        return nodes.entrySet().stream()
                .filter(each -> each.getValue() == leader)
                .map(each -> NodeId.of(each.getKey()))
                .findFirst()
                .orElseThrow();
    }

    private RaftNode leader() {
        return await().atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
                .until(
                        () -> nodes.values().stream()
                                .filter(node -> role(node) == RaftStatus.Role.LEADER
                                        && node.confirmsLeadership().join())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static RaftStatus.Role role(RaftNode node) {
        return node.status().map(RaftStatus::role).orElse(RaftStatus.Role.NONE);
    }

    private void push() throws ExecutionException, InterruptedException, java.util.concurrent.TimeoutException {
        Outcome outcome = leader().commandLog()
                .append(TestPushes.put(TestPushes.key("job" + pushes++)))
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertThat(outcome).isEqualTo(Outcome.ACCEPTED);
    }

    private static int readOf(RaftNode node) throws Exception {
        Groups groups = node.linearizable().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return groups.byKey().size();
    }

    private List<String> faultsOf(NodeId id) {
        return faults.computeIfAbsent(id.toString(), key -> new CopyOnWriteArrayList<>());
    }
}
