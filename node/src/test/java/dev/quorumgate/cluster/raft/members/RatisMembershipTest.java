package dev.quorumgate.cluster.raft.members;

import static dev.quorumgate.cluster.raft.LocalCluster.TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.MoreExecutors;
import dev.quorumgate.FreePorts;
import dev.quorumgate.cluster.model.ChangeInProgressException;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.raft.LocalCluster;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.TestSettings;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.storage.directory.NodeId;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that members are added and removed one at a time, under any leader, and that all voters have the same data.
 */
@Tag("slow")
class RatisMembershipTest {
    @AutoClose
    private LocalCluster cluster;

    @BeforeEach
    void startCluster(@TempDir Path directory) throws Exception {
        cluster = LocalCluster.of(directory, 3);
    }

    @Test
    void anAddedMemberGetsAVoteThatCounts() throws Exception {
        Member coming = cluster.newcomer("n4");
        RaftNode node = cluster.node(coming);

        cluster.change(cluster.members().adding(coming));

        await().until(node::isMember);
        assertThat(cluster.statusOf(coming).role()).isEqualTo(RaftStatus.Role.NON_VOTER);
        assertThat(cluster.members().nonVoters()).containsExactly(coming);
        assertThat(cluster.readOf(coming)).isEqualTo(cluster.pushes());

        cluster.change(cluster.members().promoting(coming));
        await().until(() -> cluster.statusOf(coming).role() != RaftStatus.Role.NON_VOTER);
        for (String name : List.of("n1", "n2")) {
            cluster.stop(cluster.members().named(name).orElseThrow());
            cluster.push();
            cluster.change(
                    cluster.members().without(cluster.members().named(name).orElseThrow()));
        }

        // Two voters remain, so the quorum needs both.
        cluster.push();
        assertThat(cluster.readOf(coming)).isEqualTo(cluster.pushes());
    }

    @Tag("long")
    @Test
    void nonVotersStayNonVotersAfterRestartsAndChanges() throws Exception {
        Member fourth = cluster.newcomer("n4");
        cluster.change(cluster.members().adding(fourth));
        Member fifth = cluster.newcomer("n5");
        cluster.change(cluster.members().adding(fifth));
        cluster.stop(fourth);
        cluster.push();

        RaftNode again = cluster.start(fourth);

        await().until(again::isMember);
        assertThat(cluster.members().nonVoters()).containsExactly(fourth, fifth);
        await().untilAsserted(() -> assertThat(cluster.readOf(fourth)).isEqualTo(cluster.pushes()));
        assertThat(cluster.statusOf(fourth).role()).isEqualTo(RaftStatus.Role.NON_VOTER);
    }

    @Test
    void replacesALostMemberWithOneOfTheSameName() throws Exception {
        cluster.stop(cluster.members().named("n3").orElseThrow());
        Member coming = cluster.newcomer("n3");

        cluster.change(cluster.members().without(cluster.members().named("n3").orElseThrow()));
        cluster.change(cluster.members().addingVoter(coming));

        RaftNode node = cluster.node(coming);
        await().until(node::isMember);
        assertThat(cluster.members().voters()).hasSize(3).contains(coming);
        cluster.stop(cluster.members().named("n1").orElseThrow());
        cluster.push(); // the quorum needs the new member
        await().untilAsserted(() -> assertThat(cluster.readOf(coming)).isEqualTo(cluster.pushes()));
    }

    @Test
    void acceptsAMemberWithItsDataAtANewAddress() throws Exception {
        Member leaving = cluster.follower();
        NodeId before = leaving.id();
        cluster.stop(leaving);
        // Nothing is written during the move, so the member's log is up to date.
        Member moved = TestSettings.member(before + "~00000001");
        RaftNode node =
                cluster.start(new TestSettings(moved, cluster.storage(leaving)).joins(RaftSettings.JoinState.MOVING));
        assertThat(cluster.announce(moved, Optional.of(before)).hasWaiting()).isTrue();

        cluster.change(cluster.members().without(leaving));
        JoinReply meanwhile = cluster.announce(moved, Optional.of(before));
        assertThat(meanwhile.getWaiting().getNextStep()).startsWith("quorumgate member replace " + before.name() + " ");
        cluster.change(cluster.members().addingVoter(moved));

        await().until(node::isMember);
        assertThat(cluster.readOf(moved)).isEqualTo(cluster.pushes());
        assertThat(cluster.announce(moved, Optional.of(before)).hasMemberSince())
                .isTrue();
    }

    @Test
    void aRemovedMemberLearnsWhoRemovedIt() throws Exception {
        Member victim = cluster.follower();

        long index = cluster.change(cluster.members().without(victim));

        await().until(() -> !cluster.faultsOf(victim).isEmpty());
        assertThat(cluster.faultsOf(victim).get(0))
                .startsWith("REMOVED this node, " + victim.name() + ", was removed from cluster " + LocalCluster.ID)
                // A change has two entries, and the member may have seen only the first one.
                .containsAnyOf(" at log index " + (index - 1), " at log index " + index)
                .contains("' is kept. To rejoin, give it an empty --storage.path");
    }

    @Tag("long")
    @Test
    void learnsThatItWasRemovedWhileItWasDown() throws Exception {
        Member listener = cluster.newcomer("n4");
        cluster.change(cluster.members().adding(listener));
        await().until(cluster.node(listener)::isMember);
        cluster.stop(listener);
        cluster.change(cluster.members().without(listener));

        cluster.start(listener);

        await().atMost(TIMEOUT).until(() -> !cluster.faultsOf(listener).isEmpty());
        assertThat(cluster.faultsOf(listener).get(0)).startsWith("REMOVED this node, n4, was removed");
    }

    /** Ratis waits forever if a member's log ends with the joint configuration of its removal. */
    @Tag("long")
    @Test
    void learnsItsRemovalFromTheFirstHalfOfAChange() throws Exception {
        cluster.dropRemovalNotices();
        Member victim = cluster.follower();
        cluster.change(cluster.members().without(victim));
        cluster.stop(victim);
        cluster.faultsOf(victim).clear();

        cluster.start(victim);

        await().atMost(TIMEOUT).until(() -> !cluster.faultsOf(victim).isEmpty());
        assertThat(cluster.faultsOf(victim).get(0)).startsWith("REMOVED this node, " + victim.name() + ", was removed");
    }

    @Tag("long")
    @Test
    void resumesReplicationAfterAnUnreachableMemberWasNotAdded() throws Exception {
        Member fourth = cluster.newcomer("n4");
        cluster.change(cluster.members().adding(fourth));
        ClusterConfiguration before = cluster.members();
        Member unreachable = new Member(NodeId.of("n9~00000009"), "127.0.0.1:" + FreePorts.take(), "127.0.0.1:9");

        assertThatThrownBy(() -> cluster.change(before.adding(unreachable)))
                .cause()
                .isInstanceOf(MemberUnreachableException.class)
                .hasMessageContaining("can the leader reach n9 at " + unreachable.raftAddress());

        assertThat(cluster.members().all()).isEqualTo(before.all());
        cluster.push();
        cluster.awaitAllPushes(fourth);
    }

    /** Without a leader change, the membership change would hang forever and block all later changes. */
    @Tag("long")
    @Test
    void endsAChangeWhoseNewMemberGetsNoEntries() throws Exception {
        ClusterConfiguration before = cluster.members();
        Member unreachable = new Member(NodeId.of("n9~00000009"), "127.0.0.1:" + FreePorts.take(), "127.0.0.1:9");
        CompletableFuture<Long> changed =
                cluster.node(cluster.leader()).change(before, before.adding(unreachable), "test", progress -> {});
        await().until(() -> endSender(cluster.node(cluster.leader()), unreachable.id()));

        assertThatThrownBy(() -> resultOf(changed)).cause().isInstanceOf(NotLeaderException.class);
        cluster.change(cluster.members().adding(cluster.newcomer("n4")));
    }

    /**
     * Stops a member's log appender, as Ratis does when the next entry is deleted while being read. Returns false if
     * the member has no appender.
     */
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

    /** An initial member that reverted to the bootstrap membership could form a second quorum. */
    @Test
    void aFounderKeepsTheStoredMembersWhenRatisDropsItsConfigurations() throws Exception {
        Member founder = cluster.follower();
        Member added = cluster.newcomer("n4");
        cluster.change(cluster.members().addingVoter(added));
        cluster.push();
        cluster.awaitAllPushes(founder);
        cluster.stop(founder);
        RaftNode node = cluster.start(founder);

        // Ratis does this after a snapshot, for each entry that precedes the configuration that came with it.
        Object state = valueOf(ratisOf(node), "state");
        Method truncate = state.getClass().getDeclaredMethod("truncate", long.class);
        truncate.setAccessible(true);
        truncate.invoke(state, 0L);

        assertThat(node.configuration().voters()).contains(added);
    }

    @Test
    void appliesOneChangeAtATime() throws Exception {
        ClusterConfiguration before = cluster.members();
        Member fourth = cluster.newcomer("n4");
        cluster.change(before.adding(fourth));

        assertThatThrownBy(() -> resultOf(cluster.node(cluster.leader())
                        .change(before, before.adding(cluster.newcomer("n5")), "test", progress -> {})))
                .cause()
                .isInstanceOf(ChangeInProgressException.class);
        assertThat(cluster.members().nonVoters()).containsExactly(fourth);
    }

    /** Ratis would change two voters at once, which can split the cluster if the leader changes midway. */
    @Test
    void refusesAChangeOfTwoVotersAtOnce() throws Exception {
        Member fourth = cluster.newcomer("n4");
        ClusterConfiguration before = cluster.members();
        Member follower = cluster.follower();

        assertThatThrownBy(() -> cluster.change(before.replacing(follower, fourth)))
                .cause()
                .hasMessageContaining("more than one voter would change");
        assertThat(cluster.members()).isEqualTo(before);
        cluster.change(before.addingVoter(fourth));

        assertThat(cluster.members().voters()).hasSize(4);
    }

    /** Ratis detects duplicate names too late, and then accepts no further membership changes. */
    @Test
    void refusesTwoMembersWithOneName() throws Exception {
        Member fourth = cluster.newcomer("n4");

        assertThatThrownBy(() -> cluster.change(cluster.members().adding(fourth).adding(fourth)))
                .cause()
                .hasMessage("two members would have the same name");
        cluster.change(cluster.members().adding(fourth));

        assertThat(cluster.members().nonVoters()).containsExactly(fourth);
    }

    @Tag("long")
    @Test
    void transfersLeadershipToTheNamedMember() throws Exception {
        NodeId heir = cluster.follower().id();

        Member leader = resultOf(cluster.node(cluster.leader()).transferLeadership(heir, Duration.ofSeconds(5)));

        assertThat(leader.id()).isEqualTo(heir);
        cluster.push();
    }

    @Test
    void takesPushesAfterATransferThatFailsAtOnce() throws Exception {
        RaftNode leader = cluster.node(cluster.leader());
        Member gone = cluster.follower();
        long last = leader.status().orElseThrow().appliedIndex();
        await().until(() -> cluster.statusOf(gone).appliedIndex() >= last);
        cluster.stop(gone);
        // A direct executor makes the request fail before Ratis inspects it, which is otherwise a race.
        Object ratis = ratisOf(leader);
        Field executor = ratis.getClass().getDeclaredField("serverExecutor");
        executor.setAccessible(true);
        Object usual = executor.get(ratis);
        executor.set(ratis, MoreExecutors.newDirectExecutorService());
        CompletableFuture<Member> transfer = leader.transferLeadership(gone.id(), Duration.ofSeconds(1));
        executor.set(ratis, usual);

        assertThatThrownBy(() -> resultOf(transfer)).hasMessageContaining("COMPLETED_EXCEPTIONALLY");
        cluster.push();
    }

    @Test
    void aBlockedSenderDoesNotKeepALeaderFromSteppingDown() throws Exception {
        RaftNode leader = cluster.node(cluster.leader());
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

            assertThat(leader.stepDown(TIMEOUT)).succeedsWithin(TIMEOUT);
            cluster.push();
        } finally {
            released.complete(true);
            CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
        }
    }
}
