package dev.quorumgate.cluster.raft.members;

import static dev.quorumgate.cluster.raft.LocalCluster.TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.awaitResult;
import static dev.quorumgate.cluster.raft.LocalCluster.ratisDivisionOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.MoreExecutors;
import dev.quorumgate.FreePorts;
import dev.quorumgate.cluster.model.ChangeInProgressException;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.raft.LocalCluster;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.TestSettings;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.storage.directory.NodeId;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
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
    void promotedMemberCountsTowardQuorum() throws Exception {
        Member joining = cluster.startJoiningNode("n4");
        RaftNode node = cluster.node(joining);

        cluster.changeMembership(cluster.members().withNonVoter(joining));

        await().until(node::isMember);
        assertThat(cluster.statusOf(joining).role()).isEqualTo(RaftStatus.Role.NON_VOTER);
        assertThat(cluster.members().nonVoters()).containsExactly(joining);
        assertThat(cluster.readGroupCount(joining)).isEqualTo(cluster.pushCount());

        cluster.changeMembership(cluster.members().withMemberPromoted(joining));
        await().until(() -> cluster.statusOf(joining).role() != RaftStatus.Role.NON_VOTER);
        for (String name : List.of("n1", "n2")) {
            cluster.stop(cluster.members().findByName(name).orElseThrow());
            cluster.push();
            cluster.changeMembership(cluster.members()
                    .withoutMember(cluster.members().findByName(name).orElseThrow()));
        }

        // Two voters remain, so the quorum needs both.
        cluster.push();
        assertThat(cluster.readGroupCount(joining)).isEqualTo(cluster.pushCount());
    }

    @Test
    void electsLeaderDuringUncommittedPromotion() throws Exception {
        Member joining = cluster.startJoiningNode("n4");
        cluster.changeMembership(cluster.members().withNonVoter(joining));
        await().until(cluster.node(joining)::isMember);
        ClusterConfiguration members = cluster.members();
        RaftNode leader = cluster.node(cluster.leader());
        Member stopped = cluster.follower();
        cluster.stop(stopped);
        cluster.stop(joining);
        assertThat(leader.changeConfiguration(members, members.withMemberPromoted(joining), "test", progress -> {}))
                .failsWithin(TIMEOUT);
        await().until(() -> !leader.isLeader());

        cluster.start(stopped);

        cluster.push();
        assertThat(cluster.members().voters()).contains(joining);
    }

    @Tag("long")
    @Test
    void nonVotersStayNonVotersAfterRestartsAndChanges() throws Exception {
        Member fourth = cluster.startJoiningNode("n4");
        cluster.changeMembership(cluster.members().withNonVoter(fourth));
        Member fifth = cluster.startJoiningNode("n5");
        cluster.changeMembership(cluster.members().withNonVoter(fifth));
        cluster.stop(fourth);
        cluster.push();

        RaftNode restarted = cluster.start(fourth);

        await().until(restarted::isMember);
        assertThat(cluster.members().nonVoters()).containsExactly(fourth, fifth);
        await().untilAsserted(() -> assertThat(cluster.readGroupCount(fourth)).isEqualTo(cluster.pushCount()));
        assertThat(cluster.statusOf(fourth).role()).isEqualTo(RaftStatus.Role.NON_VOTER);
    }

    @Test
    void replacesLostMemberUnderSameName() throws Exception {
        cluster.stop(cluster.members().findByName("n3").orElseThrow());
        Member joining = cluster.startJoiningNode("n3");

        cluster.changeMembership(cluster.members()
                .withoutMember(cluster.members().findByName("n3").orElseThrow()));
        cluster.changeMembership(cluster.members().withVoter(joining));

        RaftNode node = cluster.node(joining);
        await().until(node::isMember);
        assertThat(cluster.members().voters()).hasSize(3).contains(joining);
        cluster.stop(cluster.members().findByName("n1").orElseThrow());
        cluster.push(); // the quorum needs the new member
        await().untilAsserted(() -> assertThat(cluster.readGroupCount(joining)).isEqualTo(cluster.pushCount()));
    }

    @Test
    void memberMovesToNewAddressWithExistingData() throws Exception {
        Member leaving = cluster.follower();
        NodeId before = leaving.id();
        cluster.stop(leaving);
        // Nothing is written during the move, so the member's log is up to date.
        Member moved = TestSettings.member(before + "~00000001");
        RaftNode node = cluster.start(
                new TestSettings(moved, cluster.dataDirectory(leaving)).joinState(RaftSettings.JoinState.MOVING));
        assertThat(cluster.requestJoin(moved, Optional.of(before)).hasWaiting()).isTrue();

        cluster.changeMembership(cluster.members().withoutMember(leaving));
        JoinReply replyDuringMove = cluster.requestJoin(moved, Optional.of(before));
        assertThat(replyDuringMove.getWaiting().getNextStep())
                .startsWith("quorumgate member replace " + before.name() + " ");
        cluster.changeMembership(cluster.members().withVoter(moved));

        await().until(node::isMember);
        assertThat(cluster.readGroupCount(moved)).isEqualTo(cluster.pushCount());
        assertThat(cluster.requestJoin(moved, Optional.of(before)).hasMemberSince())
                .isTrue();
    }

    @Test
    void removedMemberReportsClusterAndLogIndex() throws Exception {
        Member removed = cluster.follower();

        long index = cluster.changeMembership(cluster.members().withoutMember(removed));

        await().until(() -> !cluster.faultsOf(removed).isEmpty());
        assertThat(cluster.faultsOf(removed).get(0))
                .startsWith("REMOVED this node, " + removed.name() + ", was removed from cluster " + LocalCluster.ID)
                // A change has two entries, and the member may have seen only the first one.
                .containsAnyOf(" at log index " + (index - 1), " at log index " + index)
                .contains("' is kept. To rejoin, give it an empty --storage.path");
    }

    @Tag("long")
    @Test
    void memberRemovedWhileDownDetectsRemovalOnRestart() throws Exception {
        Member listener = cluster.startJoiningNode("n4");
        cluster.changeMembership(cluster.members().withNonVoter(listener));
        await().until(cluster.node(listener)::isMember);
        cluster.stop(listener);
        cluster.changeMembership(cluster.members().withoutMember(listener));

        cluster.start(listener);

        await().atMost(TIMEOUT).until(() -> !cluster.faultsOf(listener).isEmpty());
        assertThat(cluster.faultsOf(listener).get(0)).startsWith("REMOVED this node, n4, was removed");
    }

    /** Ratis waits forever if a member's log ends with the joint configuration of its removal. */
    @Tag("long")
    @Test
    void memberDetectsRemovalFromJointConfiguration() throws Exception {
        cluster.dropRemovalNotices();
        Member removed = cluster.follower();
        cluster.changeMembership(cluster.members().withoutMember(removed));
        cluster.stop(removed);
        cluster.faultsOf(removed).clear();

        cluster.start(removed);

        await().atMost(TIMEOUT).until(() -> !cluster.faultsOf(removed).isEmpty());
        assertThat(cluster.faultsOf(removed).get(0))
                .startsWith("REMOVED this node, " + removed.name() + ", was removed");
    }

    @Tag("long")
    @Test
    void resumesReplicationAfterFailingToAddUnreachableMember() throws Exception {
        Member fourth = cluster.startJoiningNode("n4");
        cluster.changeMembership(cluster.members().withNonVoter(fourth));
        ClusterConfiguration before = cluster.members();
        Member unreachable = new Member(NodeId.of("n9~00000009"), "127.0.0.1:" + FreePorts.allocate(), "127.0.0.1:9");

        assertThatThrownBy(() -> cluster.changeMembership(before.withNonVoter(unreachable)))
                .cause()
                .isInstanceOf(MemberUnreachableException.class)
                .hasMessageContaining("can the leader reach n9 at " + unreachable.raftAddress());

        assertThat(cluster.members().allMembers()).isEqualTo(before.allMembers());
        cluster.push();
        cluster.awaitAllPushes(fourth);
    }

    /** Without a leader change, the membership change would hang forever and block all later changes. */
    @Tag("long")
    @Test
    void abortsChangeIfReplicationToNewMemberStalls() throws Exception {
        ClusterConfiguration before = cluster.members();
        Member unreachable = new Member(NodeId.of("n9~00000009"), "127.0.0.1:" + FreePorts.allocate(), "127.0.0.1:9");
        CompletableFuture<Long> changed = cluster.node(cluster.leader())
                .changeConfiguration(before, before.withNonVoter(unreachable), "test", progress -> {});
        await().until(() -> tryStopLogAppender(cluster.node(cluster.leader()), unreachable.id()));

        assertThatThrownBy(() -> awaitResult(changed)).cause().isInstanceOf(NotLeaderException.class);
        cluster.changeMembership(cluster.members().withNonVoter(cluster.startJoiningNode("n4")));
    }

    @Test
    void stalledLeaderTransfersLeadershipToVoterThatIsNotDrained() throws Exception {
        Member nonVoter = cluster.startJoiningNode("n4");
        cluster.changeMembership(cluster.members().withNonVoter(nonVoter));
        Member stalled = cluster.leader();
        Member drained = cluster.followers().get(0);
        Member fit = cluster.followers().get(1);
        ClusterView reports = ClusterView.of(
                cluster.members(),
                Stream.of(
                        SampleReport.of(drained.name()).markDrained().build(),
                        SampleReport.of(fit.name()).build()));
        AtomicBoolean hasReadReports = new AtomicBoolean();
        cluster.node(stalled).setRecentReports(() -> {
            hasReadReports.set(true);
            return reports;
        });

        removeLogAppender(cluster.node(stalled), nonVoter.id());

        assertThat(await().atMost(TIMEOUT).until(cluster::leader, leader -> !leader.equals(stalled)))
                .isEqualTo(fit);
        assertThat(hasReadReports).as("the choice was no coincidence").isTrue();
    }

    /** Stops a member's log appender for good, as Ratis wrongly does after it has failed to add another member. */
    private static void removeLogAppender(RaftNode leader, NodeId follower) throws ReflectiveOperationException {
        Object state = leaderStateOf(leader);
        Method remove = state.getClass().getDeclaredMethod("stopAndRemoveSenders", Collection.class);
        remove.setAccessible(true);
        remove.invoke(state, List.of(findLogAppender(state, follower).orElseThrow()));
    }

    /**
     * Stops a member's log appender, as Ratis does when the next entry is deleted while being read. Returns false if
     * the member has no appender.
     */
    private static boolean tryStopLogAppender(RaftNode leader, NodeId follower) throws ReflectiveOperationException {
        Object state = leaderStateOf(leader);
        Optional<LogAppender> found = findLogAppender(state, follower);
        found.ifPresent(appender -> ((LeaderState) state).restart(appender));
        return found.isPresent();
    }

    private static Optional<LogAppender> findLogAppender(Object leaderState, NodeId follower)
            throws ReflectiveOperationException {
        Method getAppenders = leaderState.getClass().getDeclaredMethod("getLogAppenders");
        getAppenders.setAccessible(true);
        return ((Stream<?>) getAppenders.invoke(leaderState))
                .map(LogAppender.class::cast)
                .filter(each -> each.getFollower().getId().toString().equals(follower.toString()))
                .findFirst();
    }

    private static Object leaderStateOf(RaftNode leader) throws ReflectiveOperationException {
        return Objects.requireNonNull(
                ((AtomicReference<?>) readField(readField(ratisDivisionOf(leader), "role"), "leaderState")).get());
    }

    private static Object readField(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return Objects.requireNonNull(field.get(owner));
    }

    /** An initial member that reverted to the bootstrap membership could form a second quorum. */
    @Test
    void keepsStoredMembershipWhenRatisTruncatesConfigurations() throws Exception {
        Member initialMember = cluster.follower();
        Member added = cluster.startJoiningNode("n4");
        cluster.changeMembership(cluster.members().withVoter(added));
        cluster.push();
        cluster.awaitAllPushes(initialMember);
        cluster.stop(initialMember);
        RaftNode node = cluster.start(initialMember);

        // Ratis does this after a snapshot, for each entry that precedes the configuration that came with it.
        Object state = readField(ratisDivisionOf(node), "state");
        Method truncate = state.getClass().getDeclaredMethod("truncate", long.class);
        truncate.setAccessible(true);
        truncate.invoke(state, 0L);

        assertThat(node.configuration().voters()).contains(added);
    }

    @Test
    void rejectsChangeBasedOnOutdatedMembership() throws Exception {
        ClusterConfiguration before = cluster.members();
        Member fourth = cluster.startJoiningNode("n4");
        cluster.changeMembership(before.withNonVoter(fourth));

        assertThatThrownBy(() -> awaitResult(cluster.node(cluster.leader())
                        .changeConfiguration(
                                before, before.withNonVoter(cluster.startJoiningNode("n5")), "test", progress -> {})))
                .cause()
                .isInstanceOf(ChangeInProgressException.class);
        assertThat(cluster.members().nonVoters()).containsExactly(fourth);
    }

    /** Ratis would change two voters at once, which can split the cluster if the leader changes midway. */
    @Test
    void rejectsChangingTwoVotersAtOnce() throws Exception {
        Member fourth = cluster.startJoiningNode("n4");
        ClusterConfiguration before = cluster.members();
        Member follower = cluster.follower();

        assertThatThrownBy(() -> cluster.changeMembership(before.withMemberReplaced(follower, fourth)))
                .cause()
                .hasMessageContaining("more than one voter would change");
        assertThat(cluster.members()).isEqualTo(before);
        cluster.changeMembership(before.withVoter(fourth));

        assertThat(cluster.members().voters()).hasSize(4);
    }

    /** Ratis detects duplicate names too late, and then accepts no further membership changes. */
    @Test
    void rejectsDuplicateMemberNames() throws Exception {
        Member fourth = cluster.startJoiningNode("n4");

        assertThatThrownBy(() -> cluster.changeMembership(
                        cluster.members().withNonVoter(fourth).withNonVoter(fourth)))
                .cause()
                .hasMessage("two members would have the same name");
        cluster.changeMembership(cluster.members().withNonVoter(fourth));

        assertThat(cluster.members().nonVoters()).containsExactly(fourth);
    }

    @Tag("long")
    @Test
    void transfersLeadershipToTheNamedMember() throws Exception {
        NodeId successor = cluster.follower().id();

        Member leader =
                awaitResult(cluster.node(cluster.leader()).transferLeadership(successor, Duration.ofSeconds(5)));

        assertThat(leader.id()).isEqualTo(successor);
        cluster.push();
    }

    @Test
    void acceptsPushesAfterLeadershipTransferFailsImmediately() throws Exception {
        RaftNode leader = cluster.node(cluster.leader());
        Member stopped = cluster.follower();
        long last = leader.status().orElseThrow().appliedIndex();
        await().until(() -> cluster.statusOf(stopped).appliedIndex() >= last);
        cluster.stop(stopped);
        // A direct executor makes the request fail before Ratis inspects it, which is otherwise a race.
        Object ratis = ratisDivisionOf(leader);
        Field executor = ratis.getClass().getDeclaredField("serverExecutor");
        executor.setAccessible(true);
        Object originalExecutor = executor.get(ratis);
        executor.set(ratis, MoreExecutors.newDirectExecutorService());
        CompletableFuture<Member> transfer = leader.transferLeadership(stopped.id(), Duration.ofSeconds(1));
        executor.set(ratis, originalExecutor);

        assertThatThrownBy(() -> awaitResult(transfer)).hasMessageContaining("COMPLETED_EXCEPTIONALLY");
        cluster.push();
    }

    @Test
    void transferSucceedsDespiteTimerOfEarlierTransfer() throws Exception {
        RaftNode leader = cluster.node(cluster.leader());
        Member target = cluster.follower();
        Object ratis = ratisDivisionOf(leader);
        Field transfers = ratis.getClass().getDeclaredField("transferLeadership");
        Class<?> result = Class.forName(transfers.getType().getName() + "$Result");
        Class<?> resultType = Class.forName(result.getName() + "$Type");
        Field timedOut = resultType.getField("TIMED_OUT");
        Constructor<?> newResult = result.getDeclaredConstructor(resultType);
        Method complete = transfers.getType().getDeclaredMethod("complete", result);
        AccessibleObject.setAccessible(new AccessibleObject[] {transfers, timedOut, newResult, complete}, true);
        CompletableFuture<Boolean> electionStarted = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (from, to, request) -> {
            if (!(request[0] instanceof RequestVoteRequestProto)) {
                return false;
            }
            electionStarted.complete(true);
            return released.join();
        });
        CompletableFuture<Member> transfer;
        try {
            transfer = leader.transferLeadership(target.id(), TIMEOUT);
            assertThat(electionStarted).succeedsWithin(TIMEOUT);
            // This is the call that the earlier timer makes. Waiting for a real timer would be a race.
            complete.invoke(transfers.get(ratis), newResult.newInstance(timedOut.get(null)));
        } finally {
            released.complete(true);
            CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
        }

        assertThat(awaitResult(transfer).id()).isEqualTo(target.id());
    }

    @Test
    void leaderStepsDownDespiteBlockedLogAppender() throws Exception {
        RaftNode leader = cluster.node(cluster.leader());
        RaftServer.Division ratis = ratisDivisionOf(leader);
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
