package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Participation.Impairment;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.storage.folder.NodeId;
import java.io.Closeable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Watches the links to the other members. A link has two ends, so this node is at fault only if its good links make no majority. For one thread. */
final class LinkWatch implements Closeable {
    private final NodeId self;
    private final Function<String, LinkProbe> newProbe;
    private final Map<Member, LinkProbe> probes = new HashMap<>();

    LinkWatch(NodeId self, Function<String, LinkProbe> newProbe) {
        this.self = self;
        this.newProbe = newProbe;
    }

    Optional<Impairment> tick(List<MemberStatus> others, int voters) {
        List<Member> members = others.stream().map(MemberStatus::member).toList();
        probes.forEach((member, probe) -> {
            if (!members.contains(member)) {
                probe.close();
            }
        });
        probes.keySet().retainAll(members);
        boolean hasLosses =
                others.stream().anyMatch(other -> probe(other).window().gaps() > 0);
        others.forEach(other -> probe(other).tick(hasLosses || other.isSuspect()));
        return tooMany(others, voters, other -> probe(other).window().isLossy())
                .map(names -> Impairment.refusingPushes("it loses packets on its links to " + names))
                .or(() -> tooMany(others, voters, this::cannotReachThisNode)
                        .map(names -> Impairment.forwardingPushes(names + " cannot reach its admin port")));
    }

    Set<NodeId> unreachable(List<MemberStatus> others) {
        return others.stream()
                .filter(other -> probe(other).window().isCut() && !other.answers())
                .map(other -> other.member().id())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Right after a partition or a start, a member's report may be outdated. */
    private boolean cannotReachThisNode(MemberStatus other) {
        return other.nowNanos() - other.steadySinceNanos() > MemberStatus.RECENT.toNanos()
                && other.recent().filter(report -> report.cannotReach(self)).isPresent();
    }

    /** Names the voters with a bad link, if the remaining ones are no majority. */
    private static Optional<String> tooMany(List<MemberStatus> others, int voters, Predicate<MemberStatus> isBad) {
        List<String> bad = others.stream()
                .filter(isBad.and(MemberStatus::isVoter))
                .map(voter -> voter.member().name())
                .toList();
        return bad.isEmpty() || voters - bad.size() >= QuorumSafety.majorityOf(voters)
                ? Optional.empty()
                : Optional.of(String.join(" and ", bad));
    }

    private LinkProbe probe(MemberStatus other) {
        return probes.computeIfAbsent(other.member(), member -> newProbe.apply(member.adminAddress()));
    }

    @Override
    public void close() {
        probes.values().forEach(LinkProbe::close);
    }
}
