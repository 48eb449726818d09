package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.FencingState.Impairment;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.storage.directory.NodeId;
import java.io.Closeable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Monitors the network links to the other members. Either end may have caused a link failure, so this node is impaired
 * only if the voters that can reach it form no quorum. Not thread-safe.
 */
final class LinkMonitor implements Closeable {
    private final NodeId self;
    private final Function<String, LinkProbe> probeFactory;
    private final Map<Member, Probes> probes = new HashMap<>();

    private record Probes(LinkProbe adminPort, RaftPortProbe raftPort) {
        void tick(MemberStatus member) {
            adminPort.tick(member.isResponding());
            raftPort.tick(member.isResponding() && member.isRunning());
        }

        void close() {
            adminPort.close();
            raftPort.close();
        }
    }

    LinkMonitor(NodeId self, Function<String, LinkProbe> probeFactory) {
        this.self = self;
        this.probeFactory = probeFactory;
    }

    Optional<Impairment> tick(List<MemberStatus> others, int voters) {
        List<Member> members = others.stream().map(MemberStatus::member).toList();
        probes.forEach((member, probe) -> {
            if (!members.contains(member)) {
                probe.close();
            }
        });
        probes.keySet().retainAll(members);
        others.forEach(other -> getOrCreateProbes(other).tick(other));
        List<String> partitionedVoters = others.stream()
                .filter(other -> other.isVoter() && cannotReachThisNode(other))
                .map(voter -> voter.member().name())
                .toList();
        return partitionedVoters.isEmpty() || voters - partitionedVoters.size() >= QuorumSafety.quorumSizeOf(voters)
                ? Optional.empty()
                : Optional.of(Impairment.withPushForwarding(
                        String.join(" and ", partitionedVoters) + " cannot reach its admin port"));
    }

    Set<NodeId> findUnreachableMembers(List<MemberStatus> others) {
        return findMembers(others, each -> each.adminPort.isLinkDown());
    }

    Set<NodeId> findUnreachableRaftPorts(List<MemberStatus> others) {
        return findMembers(others, each -> each.raftPort.isLinkDown());
    }

    private Set<NodeId> findMembers(List<MemberStatus> others, Predicate<Probes> condition) {
        return others.stream()
                .filter(other -> condition.test(getOrCreateProbes(other)))
                .map(other -> other.member().id())
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns whether the member reports that it cannot reach this node. Ignores reports right after a partition or
     * startup, which may be outdated.
     */
    private boolean cannotReachThisNode(MemberStatus other) {
        return other.nowNanos() - other.stableSinceNanos() > MemberStatus.RECENT_AGE_MAX.toNanos()
                && other.recentReport()
                        .filter(report -> report.cannotReach(self))
                        .isPresent();
    }

    private Probes getOrCreateProbes(MemberStatus other) {
        return probes.computeIfAbsent(
                other.member(),
                member -> new Probes(
                        probeFactory.apply(member.adminAddress()),
                        new RaftPortProbe(probeFactory.apply(member.raftAddress()))));
    }

    @Override
    public void close() {
        probes.values().forEach(Probes::close);
    }
}
