package dev.quorumgate.cluster.raft.ratis;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.raft.base.LeaderLog;
import dev.quorumgate.cluster.raft.base.Leadership;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.proto.peer.IsMemberReply;
import dev.quorumgate.storage.codec.Proposal;
import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;

/** Wraps this node's Ratis division, which is the local member of the Raft group. Thread-safe. */
public final class RatisDivision implements Leadership, LeaderLog {
    private volatile LogSyncTimes syncTimes = LogSyncTimes.NONE;
    private final RaftServer server;
    private final RaftGroupId groupId;
    private final RaftServer.Division division;

    public RatisDivision(RaftServer server, RaftGroupId groupId) throws IOException {
        this.server = server;
        this.groupId = groupId;
        this.division = server.getDivision(groupId);
    }

    public RaftGroupId groupId() {
        return groupId;
    }

    public RaftPeerId id() {
        return division.getId();
    }

    /**
     * Returns whether Ratis is running. The Raft role is no indication, because a closed division keeps its last role.
     */
    public boolean isRunning() {
        return server.getLifeCycleState() == LifeCycle.State.RUNNING
                && divisionInfo().getLifeCycleState() == LifeCycle.State.RUNNING
                && division.getRaftLog().isOpened();
    }

    @Override
    public NodeId self() {
        return RatisPeers.toNodeId(division.getId());
    }

    @Override
    public boolean isReadyLeader() {
        return isRunning() && divisionInfo().isLeader() && divisionInfo().isLeaderReady();
    }

    @Override
    public long term() {
        return divisionInfo().getCurrentTerm();
    }

    @Override
    public long commitIndex() {
        return division.getRaftLog().getLastCommittedIndex();
    }

    /** Returns the last log index that Ratis reports as flushed to the local disk. */
    public long flushedIndex() {
        return division.getRaftLog().getFlushIndex();
    }

    public Optional<Long> termIfRunning() {
        return isRunning() ? Optional.of(term()) : Optional.empty();
    }

    /** Returns the {@linkplain #leader known leader}, or empty if Ratis is not running. */
    public Optional<Member> leaderIfRunning() {
        return isRunning() ? leader() : Optional.empty();
    }

    /** Returns the leader known to this node, which may be the node itself. */
    public Optional<Member> leader() {
        RaftPeerId leader = divisionInfo().getLeaderId();
        RaftPeer peer = leader == null ? null : raftConfiguration().getPeer(leader);
        return Optional.ofNullable(peer).map(RatisPeers::toMember);
    }

    @Override
    public List<Member> voters() {
        return RatisPeers.toMembers(raftConfiguration().getCurrentPeers());
    }

    @Override
    public List<Member> previousVoters() {
        Collection<RaftPeer> previous = raftConfiguration().getPreviousPeers();
        return previous == null ? List.of() : RatisPeers.toMembers(previous);
    }

    public CompletableFuture<RaftClientReply> submit(RaftClientRequest request) {
        try {
            return server.submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<Long> append(Proposal entry) {
        try {
            RaftClientRequest request = RaftClientRequest.newBuilder()
                    .setClientId(ClientId.valueOf(UnsafeByteOperations.unsafeWrap(
                            entry.id().clientId().toByteArray())))
                    .setServerId(id())
                    .setGroupId(groupId)
                    .setCallId(entry.id().callId())
                    .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry.entry())))
                    .setType(RaftClientRequest.writeRequestType())
                    .build();
            // Bypass the server, which would hand the request to a thread pool and wait.
            return ((RaftClientAsynchronousProtocol) division)
                    .submitClientRequestAsync(request)
                    .thenCompose(RatisDivision::toLogIndexFuture);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletableFuture<Long> toLogIndexFuture(RaftClientReply reply) {
        return reply.isSuccess()
                ? CompletableFuture.completedFuture(reply.getLogIndex())
                : CompletableFuture.failedFuture(reply.getException());
    }

    /** Returns the lowest commit index among this node and the members that it has heard from. */
    public long lowestCommitIndex() {
        return division.getCommitInfos().stream()
                .mapToLong(CommitInfoProto::getCommitIndex)
                .min()
                .orElseThrow();
    }

    public long appliedIndex() {
        return divisionInfo().getLastAppliedIndex();
    }

    /** Deletes the log segments that end at or before {@code index}. */
    public CompletableFuture<Long> purgeLog(long index) {
        return division.getRaftLog().purge(index);
    }

    public RaftStatus status(long appliedIndex) {
        SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        return new RaftStatus(
                role(),
                leader().map(Member::name),
                term(),
                commitIndex(),
                appliedIndex,
                snapshot == null ? -1 : snapshot.getIndex(),
                members());
    }

    /** Returns the newest configuration in the log, which may not be committed yet. */
    public ClusterConfiguration members() {
        RaftConfiguration configuration = raftConfiguration();
        return new ClusterConfiguration(
                configuration.getLogEntryIndex(),
                RatisPeers.toMembers(configuration.getCurrentPeers()),
                RatisPeers.toMembers(configuration.getCurrentPeers(RaftPeerRole.LISTENER)),
                previousVoters());
    }

    /** Returns true unless a membership change is in progress. */
    public boolean isConfigurationStable() {
        return raftConfiguration().getPreviousPeers().isEmpty()
                && raftConfiguration().getPreviousPeers(RaftPeerRole.LISTENER).isEmpty();
    }

    /** Returns whether a committed configuration includes this node and no membership change is in progress. */
    public boolean isMember() {
        ClusterConfiguration members = members();
        return isConfigurationStable()
                && members.index() >= 0
                && members.index() <= commitIndex()
                && members.hasMember(self());
    }

    /**
     * Returns whether the newest configuration includes the given node, or empty if that configuration is uncommitted
     * or transitional.
     */
    public Optional<IsMemberReply> isMember(NodeId id) {
        ClusterConfiguration members = members();
        return isConfigurationStable() && members.index() >= 0 && members.index() <= commitIndex()
                ? Optional.of(IsMemberReply.newBuilder()
                        .setMember(members.hasMember(id))
                        .setConfigurationIndex(members.index())
                        .build())
                : Optional.empty();
    }

    /**
     * Returns the time since this node last heard from the leader: zero on the leader itself, and empty if no leader is
     * known.
     */
    public Optional<Duration> timeSinceLeaderContact() {
        if (leader().isEmpty()) {
            return Optional.empty();
        }
        RoleInfoProto role = divisionInfo().getRoleInfoProto();
        return Optional.of(
                role.hasFollowerInfo()
                        ? Duration.ofMillis(
                                role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs())
                        : Duration.ZERO);
    }

    /** Returns whether Ratis has started and is waiting for this node to be added to the cluster. */
    public boolean isStarting() {
        return divisionInfo().getLifeCycleState() == LifeCycle.State.STARTING;
    }

    /** Returns the last log index, or -1 if the log is empty. */
    public long lastIndex() {
        TermIndex lastEntry = division.getRaftLog().getLastEntryTermIndex();
        return lastEntry == null ? -1 : lastEntry.getIndex();
    }

    /** Returns the replication status of the other members, or an empty list unless this node is the leader. */
    public List<Follower> followers() {
        if (!isReadyLeader()) {
            return List.of();
        }
        List<ServerRpcProto> members =
                divisionInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        long[] matchIndexes = divisionInfo().getFollowerMatchIndices();
        if (members.size() != matchIndexes.length) {
            return List.of(); // the membership is changing; otherwise both lists have the same order
        }
        long lastIndex = lastIndex();
        List<Follower> followers = new ArrayList<>();
        for (int i = 0; i < matchIndexes.length; i++) {
            // Ratis assumes an empty log until a member has acknowledged an entry of this leader.
            long lag = matchIndexes[i] < 0 ? NodeReport.UNKNOWN_LAG : Math.max(0, lastIndex - matchIndexes[i]);
            followers.add(Follower.newBuilder()
                    .setPeerId(members.get(i).getId().getId().toStringUtf8())
                    .setLagEntries(lag)
                    .setSilenceMillis(members.get(i).getLastRpcElapsedTimeMs())
                    .build());
        }
        return followers;
    }

    /**
     * Maps each other member to true if Ratis has lost contact for longer than {@code timeout}. The leader evaluates
     * each member separately. Other nodes hear only from the leader, so that contact determines the value for all
     * members.
     */
    public Map<Member, Boolean> contactLostByPeer(Duration timeout) {
        Predicate<NodeId> isInContact = divisionInfo().isLeader()
                ? divisionInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                        .filter(each -> each.getLastRpcElapsedTimeMs() <= timeout.toMillis())
                        .map(each -> NodeId.of(each.getId().getId().toStringUtf8()))
                        .collect(Collectors.toSet())::contains
                : id -> timeSinceLeaderContact()
                        .filter(elapsed -> elapsed.compareTo(timeout) <= 0)
                        .isPresent();
        return members().allMembers().stream()
                .filter(member -> !member.id().equals(self()))
                .collect(Collectors.toMap(member -> member, member -> !isInContact.test(member.id())));
    }

    /** Closes all connections to another member. Ratis opens new ones with the next message. */
    public void reconnect(NodeId id) {
        // Ratis would wait up to 10 s for pending calls, unless the thread is interrupted.
        Thread.currentThread().interrupt();
        try {
            server.getServerRpc()
                    .handleException(RatisPeers.toPeerId(id), new IOException("the connection is dead"), true);
        } finally {
            Thread.interrupted();
        }
    }

    public LogSyncTimes logSyncTimes() {
        syncTimes = syncTimes.refreshIfStale(division.getMemberId().toString());
        return syncTimes;
    }

    private RaftStatus.Role role() {
        if (!isRunning()) {
            return RaftStatus.Role.NONE;
        }
        return switch (divisionInfo().getCurrentRole()) {
            case LEADER -> RaftStatus.Role.LEADER;
            case FOLLOWER -> RaftStatus.Role.FOLLOWER;
            case LISTENER -> RaftStatus.Role.NON_VOTER;
            case CANDIDATE -> RaftStatus.Role.CANDIDATE;
            case UNRECOGNIZED -> RaftStatus.Role.NONE;
        };
    }

    private DivisionInfo divisionInfo() {
        return division.getInfo();
    }

    private RaftConfiguration raftConfiguration() {
        return division.getRaftConf();
    }
}
