package dev.quorumgate.cluster.model;

import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/**
 * Builds a node's status report for tests. By default, the cluster has three voters and one non-voter, and n2 is the
 * leader.
 */
public final class SampleReport {
    public static final ClusterConfiguration MEMBERS =
            new ClusterConfiguration(3, List.of(member("n1"), member("n2"), member("n3")), List.of(member("n4")));

    private final dev.quorumgate.proto.admin.NodeReport.Builder message;

    private SampleReport(String name) {
        message = dev.quorumgate.proto.admin.NodeReport.newBuilder()
                .setMember(member(name).toProto())
                .setVersion("0.1.0")
                .setRole(Role.FOLLOWER)
                .setLeader("n2")
                .setTerm(7)
                .setCommitIndex(41)
                .setAppliedIndex(40)
                .setSnapshotIndex(-1)
                .setGroups(12)
                .setSeries(345)
                .setStoreBytes(1 << 20)
                .setLogBytes(1 << 10)
                .setDiskFreeBytes(5L << 30)
                .setDiskTotalBytes(20L << 30)
                .setDiskReserveBytes(1L << 30)
                .setUptimeSeconds(300);
        configuration(MEMBERS);
    }

    public static SampleReport of(String name) {
        return new SampleReport(name);
    }

    public static Member member(String name) {
        return new Member(NodeId.of(name), name + ".host:9191", name + ".host:9192");
    }

    public SampleReport configuration(ClusterConfiguration configuration) {
        message.setConfigurationIndex(configuration.index()).clearVoters().clearNonVoters();
        configuration.voters().forEach(voter -> message.addVoters(voter.toProto()));
        configuration.nonVoters().forEach(member -> message.addNonVoters(member.toProto()));
        return this;
    }

    public SampleReport role(RaftStatus.Role role) {
        message.setRole(role == RaftStatus.Role.NONE ? Role.SILENT : Role.valueOf(role.name()));
        return this;
    }

    public SampleReport alarm(Alarm.Kind kind, String detail) {
        message.addAlarms(new Alarm(kind, message.getMember().getName(), Instant.EPOCH, detail).toProto());
        return this;
    }

    public SampleReport appliedIndex(long index) {
        message.setAppliedIndex(index);
        return this;
    }

    public SampleReport commitIndex(long index) {
        message.setCommitIndex(index);
        return this;
    }

    public SampleReport overdueIndex(long index) {
        message.setOverdueIndex(index);
        return this;
    }

    public SampleReport markImpaired() {
        message.setImpairedBecause("its disk hangs");
        return this;
    }

    public SampleReport syncMillis(long millis) {
        message.setSyncMillis(millis);
        return this;
    }

    public SampleReport withUnreachablePeer(String member) {
        message.addUnreachable(member);
        return this;
    }

    public SampleReport stateHashes(Map<Long, Long> hashes) {
        message.putAllStateHashes(hashes);
        return this;
    }

    public SampleReport markDiverged() {
        message.setDiverged(true);
        return this;
    }

    public SampleReport withUnreachableRaftPort(String member) {
        message.addRaftUnreachable(member);
        return this;
    }

    public SampleReport markDrained() {
        message.setDrained(true).setUnreadyBecause("an operator has drained this node");
        return this;
    }

    public SampleReport withPushRejection(String reason) {
        message.setPushesRefusedBecause(reason);
        return this;
    }

    public SampleReport withFollower(String peerId, long lagEntries, Duration sinceLastContact) {
        message.addFollowersBuilder()
                .setPeerId(peerId)
                .setLagEntries(lagEntries)
                .setSilenceMillis(sinceLastContact.toMillis());
        return this;
    }

    public SampleReport withJoiningNode(Member node) {
        message.addWaiting(node.toProto());
        return this;
    }

    public SampleReport logFormatMax(int format) {
        message.setLogFormatMax(format);
        return this;
    }

    public SampleReport entryBytesMax(int bytes) {
        message.setEntryBytesMax(bytes);
        return this;
    }

    public SampleReport heapBytes(long bytes) {
        message.setHeapBytes(bytes);
        return this;
    }

    public SampleReport clock(Instant time) {
        message.setClockNanos(ChronoUnit.NANOS.between(Instant.EPOCH, time));
        return this;
    }

    public SampleReport withLeaderlessPeer(String member) {
        message.addLeaderless(member);
        return this;
    }

    public SampleReport webUrl(String url) {
        message.setWebUrl(url);
        return this;
    }

    public NodeReport build() {
        return new NodeReport(message.build());
    }
}
