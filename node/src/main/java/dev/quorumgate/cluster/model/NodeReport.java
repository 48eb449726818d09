package dev.quorumgate.cluster.model;

import dev.quorumgate.cluster.quorum.BrokenLink;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.proto.admin.NodeReport.StopState;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node's status report, which is sent to other nodes, the web UI and the CLI. This wrapper provides typed access to
 * the IDs, times and optional fields of the protobuf {@link #message}.
 */
public record NodeReport(dev.quorumgate.proto.admin.NodeReport message) {
    /** The lag of a follower that has acknowledged no entry of the current leader. */
    public static final long UNKNOWN_LAG = -1;

    private static final long ESTIMATED_RECENT_ENTRIES = 1000;

    /**
     * Validates the node IDs in the protobuf message.
     *
     * @throws IllegalArgumentException if an ID is invalid
     */
    public NodeReport {
        Stream.of(message.getVotersList(), message.getNonVotersList(), message.getWaitingList())
                .flatMap(List::stream)
                .forEach(Member::fromProto);
        Member.fromProto(message.getMember());
        optionalIfNotEmpty(message.getLeader()).ifPresent(NodeId::of);
        message.getLeaderlessList().forEach(NodeId::of);
        message.getFollowersList().forEach(follower -> NodeId.of(follower.getPeerId()));
    }

    /** Returns the node that produced this report. */
    public Member self() {
        return Member.fromProto(message.getMember());
    }

    public RaftStatus.Role role() {
        return Arrays.stream(RaftStatus.Role.values())
                .filter(role -> role.name().equals(message.getRole().name()))
                .findFirst()
                .orElse(RaftStatus.Role.NONE);
    }

    public boolean isRunning() {
        return role() != RaftStatus.Role.NONE;
    }

    /** Returns the leader known to the reporting node. */
    public Optional<NodeId> leader() {
        return optionalIfNotEmpty(message.getLeader()).map(NodeId::of);
    }

    public long term() {
        return message.getTerm();
    }

    public long commitIndex() {
        return message.getCommitIndex();
    }

    public long appliedIndex() {
        return message.getAppliedIndex();
    }

    /**
     * Returns the commit index that the node knew {@link ClusterView#LAG_MAX} ago. Returns an estimate if the node has
     * just started.
     */
    public long overdueIndex() {
        return message.hasOverdueIndex() ? message.getOverdueIndex() : commitIndex() - ESTIMATED_RECENT_ENTRIES;
    }

    /** Returns the cluster membership known to the reporting node. */
    public ClusterConfiguration configuration() {
        return new ClusterConfiguration(
                message.getConfigurationIndex(),
                toMembers(message.getVotersList()),
                toMembers(message.getNonVotersList()));
    }

    public Disk disk() {
        return new Disk(message.getDiskFreeBytes(), message.getDiskTotalBytes(), message.getDiskReserveBytes());
    }

    /** Returns the node's alarms, omitting kinds that this version does not know. */
    public List<Alarm> alarms() {
        return message.getAlarmsList().stream()
                .flatMap(alarm -> Alarm.fromProto(alarm).stream())
                .toList();
    }

    public boolean hasAlarm(Alarm.Kind kind) {
        return alarms().stream().anyMatch(alarm -> alarm.kind() == kind);
    }

    /** Returns the node's state hash at a log index, or empty if the index is not among its samples. */
    public Optional<Long> stateHashAt(long index) {
        return Optional.ofNullable(message.getStateHashesMap().get(index));
    }

    /** Returns whether the node's data differs from that of a quorum. */
    public boolean isDiverged() {
        return message.getDiverged();
    }

    public boolean isDrained() {
        return message.getDrained();
    }

    public StopState stopState() {
        return message.getStopState();
    }

    /** Returns whether the node has or is acquiring permission to stop, and so may stop at any moment. */
    public boolean isStopPending() {
        return stopState() == StopState.CLAIMING || stopState() == StopState.PERMITTED;
    }

    /** Returns why the node is not ready, or empty if it reports no reason. */
    public Optional<String> notReadyReason() {
        return optionalIfNotEmpty(message.getUnreadyBecause());
    }

    /** Returns why the node is impaired, or empty if it is not. */
    public Optional<String> impairmentReason() {
        return optionalIfNotEmpty(message.getImpairedBecause());
    }

    /** Returns the node's recent fsync latency, or zero if the node reports none. */
    public Duration syncLatency() {
        return Duration.ofMillis(message.getSyncMillis());
    }

    public boolean cannotReach(NodeId member) {
        return message.getUnreachableList().contains(member.toString());
    }

    public Optional<BrokenLink> findBrokenLinkTo(NodeId member) {
        return cannotReach(member) || message.getRaftUnreachableList().contains(member.toString())
                ? Optional.of(new BrokenLink(self().id(), member, !cannotReach(member)))
                : Optional.empty();
    }

    /** Returns whether the node has yet to import its Pushgateway persistence file. */
    public boolean isTakeoverPending() {
        return message.getTakingOver();
    }

    /** Returns whether load balancers should send clients to the node. */
    public boolean isReady() {
        return !isDrained() && notReadyReason().isEmpty();
    }

    /** Returns the node's wall-clock time when it produced this report. */
    public Instant wallClockTime() {
        return Instant.ofEpochSecond(0, message.getClockNanos());
    }

    /** Returns the replication status of the other members, or an empty list if the node is not the leader. */
    public List<Follower> followers() {
        return message.getFollowersList();
    }

    /** Returns a member's replication status, or empty unless the reporting node replicates to it as the leader. */
    public Optional<Follower> findFollower(NodeId id) {
        return findFollower(followers(), id);
    }

    /** Returns a member's entry in a leader's list of followers, if any. */
    public static Optional<Follower> findFollower(List<Follower> followers, NodeId id) {
        return followers.stream()
                .filter(follower -> follower.getPeerId().equals(id.toString()))
                .findFirst();
    }

    /** Returns the number of log entries that a follower lacks, or empty if its leader does not know. */
    public static Optional<Long> lagOf(Follower follower) {
        return Optional.of(follower.getLagEntries()).filter(lag -> lag != UNKNOWN_LAG);
    }

    /** Returns the nodes that are waiting to be added, or an empty list if the reporting node is not the leader. */
    public List<Member> joiningNodes() {
        return toMembers(message.getWaitingList());
    }

    /** Returns the members that recently polled the reporting node while they had no leader. */
    public List<NodeId> leaderlessMembers() {
        return message.getLeaderlessList().stream().map(NodeId::of).toList();
    }

    /** Returns the highest Raft log format that the node can read. */
    public int logFormatMax() {
        return message.getLogFormatMax();
    }

    /** Returns whether the node is too old to read any log entry that this version writes. */
    public boolean isOutdated() {
        return logFormatMax() < LogFormat.OLDEST_WRITTEN;
    }

    /** Returns the size of the largest log entry that the node can store. */
    public int entryBytesMax() {
        return message.getEntryBytesMax();
    }

    public Heap heap() {
        return new Heap(new HeapBudgets(message.getHeapBytes()), message.getGroupBytes(), message.getHeapIsTight());
    }

    /** Returns why the leader rejects pushes, or empty if pushes are accepted or the node is not the leader. */
    public Optional<String> pushRejectionReason() {
        return optionalIfNotEmpty(message.getPushesRefusedBecause());
    }

    /** Returns the URL of the node's web UI, or empty if the node reports no HTTP or HTTPS URL. */
    public Optional<String> webUrl() {
        return Optional.of(message.getWebUrl()).filter(url -> url.matches("https?://.+"));
    }

    /** Returns the node's recent refused pushes, which a report includes only on request. */
    public List<RefusedPush> refusedPushes() {
        return message.getRefusedPushesList().stream()
                .map(RefusedPush::fromProto)
                .toList();
    }

    public NodeReport withRefusedPushes(List<RefusedPush> pushes) {
        return new NodeReport(message.toBuilder()
                .clearRefusedPushes()
                .addAllRefusedPushes(pushes.stream().map(RefusedPush::toProto).toList())
                .build());
    }

    public NodeReport withOutdatedLogins(List<OutdatedLogin> logins) {
        return new NodeReport(message.toBuilder()
                .addAllOutdatedLogins(
                        logins.stream().map(OutdatedLogin::toProto).toList())
                .build());
    }

    private static Optional<String> optionalIfNotEmpty(String value) {
        return Optional.of(value).filter(each -> !each.isEmpty());
    }

    private static List<Member> toMembers(List<MemberAddress> addresses) {
        return addresses.stream().map(Member::fromProto).toList();
    }

    /**
     * The disk space of the data directory.
     *
     * @param reserveBytes the free space below which the node raises {@link Alarm.Kind#NOSPACE}
     */
    public record Disk(long freeBytes, long totalBytes, long reserveBytes) {}

    /**
     * A node's heap budgets and memory pressure.
     *
     * @param groupBytes the estimated size of the groups, or 0 while the OTLP senders need no more than their budget
     * @param isUnderPressure true if the heap is so full that the replicated tables should shrink
     */
    public record Heap(HeapBudgets budgets, long groupBytes, boolean isUnderPressure) {
        public TableQuota tableQuota(long senderBytes) {
            return budgets.tableQuota(senderBytes, groupBytes, isUnderPressure);
        }
    }
}
