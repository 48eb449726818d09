package dev.quorumgate.cluster.model;

import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.proto.admin.NodeReport.StopState;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a node reports about itself. The same message goes to other nodes, to the web pages and to operators. The methods here
 * are for its ids, times and optional fields; {@link #message} has the rest.
 */
public record NodeReport(dev.quorumgate.proto.admin.NodeReport message) {
    /**
     * Checks the ids in the message.
     *
     * @throws IllegalArgumentException if one is invalid
     */
    public NodeReport {
        Stream.of(message.getVotersList(), message.getNonVotersList(), message.getWaitingList())
                .flatMap(List::stream)
                .forEach(Member::of);
        Member.of(message.getMember());
        text(message.getLeader()).ifPresent(NodeId::of);
        message.getLeaderlessList().forEach(NodeId::of);
        message.getFollowersList().forEach(follower -> NodeId.of(follower.getPeerId()));
    }

    /** The node that the report is from. */
    public Member self() {
        return Member.of(message.getMember());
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

    /** The leader that the node knows. */
    public Optional<NodeId> leader() {
        return text(message.getLeader()).map(NodeId::of);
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

    /** The configuration that the node knows. */
    public ClusterConfiguration configuration() {
        return new ClusterConfiguration(
                message.getConfigurationIndex(), members(message.getVotersList()), members(message.getNonVotersList()));
    }

    public Disk disk() {
        return new Disk(message.getDiskFreeBytes(), message.getDiskTotalBytes(), message.getDiskReserveBytes());
    }

    /** The alarms of the node, without those of a kind that this version does not know. */
    public List<Alarm> alarms() {
        return message.getAlarmsList().stream()
                .flatMap(alarm -> Alarm.of(alarm).stream())
                .toList();
    }

    public boolean has(Alarm.Kind kind) {
        return alarms().stream().anyMatch(alarm -> alarm.kind() == kind);
    }

    public boolean drained() {
        return message.getDrained();
    }

    public StopState stopState() {
        return message.getStopState();
    }

    /** Whether the node reports that it may stop at any moment. */
    public boolean mayStop() {
        return stopState() == StopState.CLAIMING || stopState() == StopState.PERMITTED;
    }

    /** Why the node is not ready; empty if it is. */
    public Optional<String> unreadyBecause() {
        return text(message.getUnreadyBecause());
    }

    /** Why the node cannot do its part; empty if it can. */
    public Optional<String> impairedBecause() {
        return text(message.getImpairedBecause());
    }

    /** The recent fsync latency of its disk; zero if it reports none. */
    public Duration syncLatency() {
        return Duration.ofMillis(message.getSyncMillis());
    }

    public boolean cannotReach(NodeId member) {
        return message.getUnreachableList().contains(member.toString());
    }

    /** Whether the node has yet to store the file of its Pushgateway. */
    public boolean isTakingOver() {
        return message.getTakingOver();
    }

    /** Whether load balancers should send clients to the node. */
    public boolean isReady() {
        return !drained() && unreadyBecause().isEmpty();
    }

    /** The time on the node when it answered. */
    public Instant clock() {
        return Instant.ofEpochSecond(0, message.getClockNanos());
    }

    /** The other members as the leader sees them; empty on a node that does not lead. */
    public List<Follower> followers() {
        return message.getFollowersList();
    }

    /** The nodes that wait to be added; empty on a node that does not lead. */
    public List<Member> waiting() {
        return members(message.getWaitingList());
    }

    /** The members that recently asked this node for a report because they know no leader. */
    public List<NodeId> leaderless() {
        return message.getLeaderlessList().stream().map(NodeId::of).toList();
    }

    /** The highest format of log entries that the node can read. */
    public int logFormatMax() {
        return message.getLogFormatMax();
    }

    /** The size of the largest log entry that the node can store; 0 if its version does not report it. */
    public int entryBytesMax() {
        return message.getEntryBytesMax();
    }

    /** The heap of the node; empty if its version does not report it. */
    public Optional<Heap> heap() {
        return message.getHeapBytes() <= 0
                ? Optional.empty()
                : Optional.of(new Heap(new HeapBudgets(message.getHeapBytes()), message.getHeapIsTight()));
    }

    /** Why the leader refuses pushes; empty if it accepts them, and on a node that does not lead. */
    public Optional<String> pushesRefusedBecause() {
        return text(message.getPushesRefusedBecause());
    }

    /** Where browsers reach the node; empty if it does not say. */
    public Optional<String> webUrl() {
        return Optional.of(message.getWebUrl()).filter(url -> url.matches("https?://.+"));
    }

    /** The pushes that the node has refused recently, if it was asked for them. */
    public List<RefusedPush> refusedPushes() {
        return message.getRefusedPushesList().stream().map(RefusedPush::of).toList();
    }

    public NodeReport withRefusedPushes(List<RefusedPush> pushes) {
        return new NodeReport(message.toBuilder()
                .clearRefusedPushes()
                .addAllRefusedPushes(pushes.stream().map(RefusedPush::toMessage).toList())
                .build());
    }

    private static Optional<String> text(String text) {
        return Optional.of(text).filter(each -> !each.isEmpty());
    }

    private static List<Member> members(List<MemberAddress> addresses) {
        return addresses.stream().map(Member::of).toList();
    }

    /**
     * The space on the disk of the data directory.
     *
     * @param reserveBytes below this the node raises {@link Alarm.Kind#NOSPACE}
     */
    public record Disk(long freeBytes, long totalBytes, long reserveBytes) {}

    /**
     * The memory of a node.
     *
     * @param isTight whether it is so full that the replicated tables should shrink
     */
    public record Heap(HeapBudgets plan, boolean isTight) {
        public TableQuota tables(long senderBytes) {
            return plan.tables(senderBytes, isTight);
        }
    }
}
