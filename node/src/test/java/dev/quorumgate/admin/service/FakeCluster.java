package dev.quorumgate.admin.service;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.GroupDigest;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.StopPermission;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.proto.admin.NodeReport.StopState;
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
    public final Map<String, List<GroupDigest>> held = new TreeMap<>();

    /** The names of the non-voters, which store no groups. */
    public final Set<String> nonVoters = new TreeSet<>();

    /** The names of the members that do not respond. */
    final Set<String> silent = new TreeSet<>();

    final Set<String> drained = new TreeSet<>();

    /** The names of the members that respond, but do not participate in replication. */
    final Set<String> unhealthy = new TreeSet<>();

    /** The name of the member that reports the leader role. */
    String leading = "";

    /** The names of the members on an older version, whose reports have no stop state. */
    final Set<String> older = new TreeSet<>();

    private final Map<String, StopPermission> permissions = new TreeMap<>();

    /** The verification result sent to each member: true if the member's state matches the majority's. */
    final Map<String, Boolean> told = new TreeMap<>();

    /**
     * The number of upcoming reports in which another node's barrier entry has superseded this node's barrier entry.
     */
    int otherMarks;

    boolean forgetful;
    private long index = 100;

    @Override
    public ClusterConfiguration configuration() {
        return new ClusterConfiguration(1, members(held.keySet()), members(nonVoters));
    }

    private static List<Member> members(Set<String> names) {
        return names.stream().map(FakeCluster::member).toList();
    }

    @Override
    public CompletableFuture<Long> mark(Duration timeout) {
        return CompletableFuture.completedFuture(++index);
    }

    @Override
    public CompletableFuture<NodeReport> reportOf(Member member, long appliedIndex, Duration timeout) {
        if (silent.contains(member.name())) {
            return CompletableFuture.failedFuture(new IOException(member.name() + " is silent"));
        }
        long marked = index;
        if (otherMarks > 0) {
            otherMarks--;
            marked++;
        }
        List<GroupDigest> groups = held(member);
        long hash = groups.stream().mapToLong(GroupDigest::hash).sum();
        return CompletableFuture.completedFuture(report(member, marked, hash, groups.size()));
    }

    @Override
    public Iterator<GroupDigest> digestsOf(Member member, long at, Duration timeout) throws IOException {
        if (forgetful) {
            throw new IOException(member.name() + " does not keep what it had at log index " + at);
        }
        return held(member).iterator();
    }

    @Override
    public void sendComparison(Member member, boolean holdsTheSame, long at) {
        told.put(member.name(), holdsTheSame);
    }

    private List<GroupDigest> held(Member member) {
        return held.getOrDefault(member.name(), List.of());
    }

    private NodeReport report(Member member, long marked, long hash, int groups) {
        return new NodeReport(dev.quorumgate.proto.admin.NodeReport.newBuilder()
                .setMember(member.toMessage())
                .setVersion("1")
                .setRole(role(member.name()))
                .setTerm(1)
                .setCommitIndex(marked)
                .setAppliedIndex(marked)
                .setConfigurationIndex(configuration().index())
                .addAllVoters(
                        configuration().voters().stream().map(Member::toMessage).toList())
                .addAllNonVoters(configuration().nonVoters().stream()
                        .map(Member::toMessage)
                        .toList())
                .setDrained(drained.contains(member.name()))
                .setStopState(
                        older.contains(member.name())
                                ? StopState.STOP_STATE_UNSPECIFIED
                                : permissionOf(member.name()).state())
                .setMarkedIndex(marked)
                .setMarkedHash(hash)
                .setMarkedGroups(groups)
                .addAllFollowers(followers(member))
                .build());
    }

    private Role role(String name) {
        if (unhealthy.contains(name)) {
            return Role.SILENT;
        }
        return name.equals(leading) ? Role.LEADER : Role.FOLLOWER;
    }

    private List<Follower> followers(Member leader) {
        return configuration().all().stream()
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
    public NodeReport report() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Member> confirmedLeader(Duration timeout) {
        return 2 * silent.size() < held.size()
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
        return permissionOf(self().name());
    }

    public StopPermission permissionOf(String name) {
        return permissions.computeIfAbsent(name, any -> new StopPermission());
    }

    @Override
    public boolean recheck(Alarm alarm, boolean dryRun) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Long> snapshot(Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<ClusterView> survey() {
        return ClusterView.gather(this, 0, Duration.ofSeconds(1));
    }
}
