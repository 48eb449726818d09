package dev.quorumgate.admin.service;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Multimap;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.GroupDigest;
import dev.quorumgate.cluster.model.HeapBudgets.RulesBudget;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.StopPermission;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** A fake {@link ClusterAdmin} whose members have the state that the test sets, and respond immediately. */
public class FakeCluster implements ClusterAdmin {
    /** The group digests of each voter, in grouping key order. */
    public final Map<String, List<GroupDigest>> digestsByVoter = new TreeMap<>();

    /** The names of the non-voters, which store no groups. */
    public final Set<String> nonVoters = new TreeSet<>();

    /** The names of the members that do not respond. */
    final Set<String> unreachable = new TreeSet<>();

    final Set<String> drained = new TreeSet<>();

    /** The names of the members that respond, but do not participate in replication. */
    final Set<String> unhealthy = new TreeSet<>();

    /** The members that each member reports as unreachable, although they respond to the test. */
    final Multimap<String, String> brokenLinks = HashMultimap.create();

    /** The name of the member that reports the leader role. */
    String reportedLeader = "";

    private final Map<String, StopPermission> permissions = new TreeMap<>();

    /**
     * The number of upcoming reports in which another node's barrier entry has superseded this node's barrier entry.
     */
    int competingBarriers;

    boolean hasLostBarrierView;
    private long index = 100;

    @Override
    public ClusterConfiguration configuration() {
        return new ClusterConfiguration(1, toMembers(digestsByVoter.keySet()), toMembers(nonVoters));
    }

    private static List<Member> toMembers(Set<String> names) {
        return names.stream().map(FakeCluster::member).toList();
    }

    @Override
    public CompletableFuture<Long> appendBarrier(Duration timeout) {
        return CompletableFuture.completedFuture(++index);
    }

    @Override
    public CompletableFuture<NodeReport> fetchReport(Member member, long appliedIndex, Duration timeout) {
        if (unreachable.contains(member.name())) {
            return CompletableFuture.failedFuture(new IOException(member.name() + " is silent"));
        }
        long barrierIndex = index;
        if (competingBarriers > 0) {
            competingBarriers--;
            barrierIndex++;
        }
        List<GroupDigest> groups = storedDigests(member);
        long hash = groups.stream().mapToLong(GroupDigest::hash).sum();
        return CompletableFuture.completedFuture(buildReport(member, barrierIndex, hash, groups.size()));
    }

    @Override
    public Iterator<GroupDigest> fetchGroupDigests(Member member, long logIndex, Duration timeout) throws IOException {
        if (hasLostBarrierView) {
            throw new IOException(member.name() + " does not keep what it had at log index " + logIndex);
        }
        return storedDigests(member).iterator();
    }

    private List<GroupDigest> storedDigests(Member member) {
        return digestsByVoter.getOrDefault(member.name(), List.of());
    }

    private NodeReport buildReport(Member member, long barrierIndex, long hash, int groups) {
        return new NodeReport(dev.quorumgate.proto.admin.NodeReport.newBuilder()
                .setMember(member.toProto())
                .setVersion("1")
                .setRole(roleOf(member.name()))
                .setTerm(1)
                .setCommitIndex(barrierIndex)
                .setAppliedIndex(barrierIndex)
                .setConfigurationIndex(configuration().index())
                .addAllVoters(
                        configuration().voters().stream().map(Member::toProto).toList())
                .addAllNonVoters(configuration().nonVoters().stream()
                        .map(Member::toProto)
                        .toList())
                .setDrained(drained.contains(member.name()))
                .setStopState(stopPermissionOf(member.name()).state())
                .addAllUnreachable(brokenLinks.get(member.name()))
                .setMarkedIndex(barrierIndex)
                .setMarkedHash(hash)
                .setMarkedGroups(groups)
                .addAllFollowers(followersOf(member))
                .build());
    }

    private Role roleOf(String name) {
        if (unhealthy.contains(name)) {
            return Role.SILENT;
        }
        return name.equals(reportedLeader) ? Role.LEADER : Role.FOLLOWER;
    }

    private List<Follower> followersOf(Member leader) {
        return configuration().allMembers().stream()
                .filter(member -> leader.equals(self()) && !member.equals(leader))
                .map(member ->
                        Follower.newBuilder().setPeerId(member.id().toString()).build())
                .toList();
    }

    static Member member(String name) {
        return new Member(NodeId.of(name), name + ":1", name + ":2");
    }

    @Override
    public String clusterId() {
        return "c1";
    }

    @Override
    public Member self() {
        return member("n1");
    }

    @Override
    public Optional<Member> leader() {
        return Optional.of(self());
    }

    @Override
    public RulesBudget rulesBudget() {
        return RulesBudget.UNLIMITED;
    }

    @Override
    public NodeReport localReport() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Member> findConfirmedLeader(Duration timeout) {
        return 2 * unreachable.size() < digestsByVoter.size()
                ? CompletableFuture.completedFuture(self())
                : CompletableFuture.failedFuture(new IOException("there is no majority"));
    }

    @Override
    public CompletableFuture<Member> transferLeadership(NodeId to, Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Member> stepDown(Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean setDrained(boolean drained) {
        throw new UnsupportedOperationException();
    }

    @Override
    public StopPermission stopPermission() {
        return stopPermissionOf(self().name());
    }

    public StopPermission stopPermissionOf(String name) {
        return permissions.computeIfAbsent(name, any -> new StopPermission());
    }

    @Override
    public boolean recheckAlarm(Alarm alarm, boolean dryRun) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Long> takeSnapshot(Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<ClusterView> collectReports() {
        return ClusterView.collect(this, 0, Duration.ofSeconds(1));
    }

    @Override
    public CompletableFuture<ClusterView> collectOutdatedLogins() {
        return collectReports();
    }
}
