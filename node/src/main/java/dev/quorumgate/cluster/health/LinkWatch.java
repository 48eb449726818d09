package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.Configuration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Participation.Impairment;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.storage.folder.NodeId;
import java.io.Closeable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Watches the links to the other members. A link has two ends, so this node is at fault only if its good links make no majority. For one thread. */
final class LinkWatch implements Closeable {
    private final NodeId self;
    private final MemberReports reports;
    private final Map<Member, LinkProbe> probes = new HashMap<>();

    LinkWatch(NodeId self, MemberReports reports) {
        this.self = self;
        this.reports = reports;
    }

    Optional<Impairment> tick(Configuration members) {
        List<Member> others = members.all().stream()
                .filter(member -> !member.id().equals(self))
                .toList();
        probes.forEach((member, probe) -> {
            if (!others.contains(member)) {
                probe.close();
            }
        });
        probes.keySet().retainAll(others);
        reports.keepOnly(others.stream().map(Member::id).collect(Collectors.toSet()));
        boolean hasLosses =
                others.stream().anyMatch(member -> probe(member).window().gaps() > 0);
        others.forEach(member -> probe(member).tick(hasLosses || reports.isSuspect(member.id())));
        return tooMany(members, member -> probe(member).window().isLossy())
                .map(names -> Impairment.refusingPushes("it loses packets on its links to " + names))
                .or(() -> tooMany(members, member -> reports.cannotReach(member.id(), self))
                        .map(names -> Impairment.forwardingPushes(names + " cannot reach its admin port")));
    }

    Set<NodeId> unreachable() {
        return probes.entrySet().stream()
                .filter(each -> each.getValue().window().isCut())
                .map(each -> each.getKey().id())
                .filter(id -> !reports.answers(id))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Names the voters with a bad link, if the remaining ones are no majority. */
    private Optional<String> tooMany(Configuration members, Predicate<Member> isBad) {
        List<String> bad = members.voters().stream()
                .filter(voter -> !voter.id().equals(self) && isBad.test(voter))
                .map(Member::name)
                .sorted()
                .toList();
        int voters = members.voters().size();
        return bad.isEmpty() || voters - bad.size() >= QuorumSafety.majorityOf(voters)
                ? Optional.empty()
                : Optional.of(String.join(" and ", bad));
    }

    private LinkProbe probe(Member member) {
        return probes.computeIfAbsent(member, any -> new LinkProbe(member.adminAddress()));
    }

    @Override
    public void close() {
        probes.values().forEach(LinkProbe::close);
    }
}
