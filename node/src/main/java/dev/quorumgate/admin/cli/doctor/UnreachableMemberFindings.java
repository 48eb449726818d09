package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.proto.admin.DiagnoseReply;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.NodeReport;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.proto.admin.StatusReply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Merges the failures that an unreachable member causes in several {@code doctor} checks into one finding per member,
 * so that the operator sees the root cause. Not thread-safe.
 */
final class UnreachableMemberFindings {
    private final StatusReply status;
    private final Map<String, UnreachableMember> members = new LinkedHashMap<>();

    private static final class UnreachableMember {
        final StatusReply.Row row;
        final boolean isVoter;
        final List<String> consequences = new ArrayList<>();
        final Map<String, List<String>> closedPortsByMember = new LinkedHashMap<>();
        final Set<String> reachableFrom = new TreeSet<>();

        UnreachableMember(StatusReply.Row row, boolean isVoter) {
            this.row = row;
            this.isVoter = isVoter;
        }

        MemberAddress address() {
            return row.getReport().getMember();
        }
    }

    UnreachableMemberFindings(StatusReply status) {
        this.status = status;
        List<MemberAddress> voters = status.getMembersList().stream()
                .map(StatusReply.Row::getReport)
                .filter(report -> report.getVotersCount() > 0)
                .max(Comparator.comparingLong(NodeReport::getConfigurationIndex))
                .map(NodeReport::getVotersList)
                .orElse(List.of());
        for (StatusReply.Row row : status.getMembersList()) {
            String name = row.getReport().getMember().getName();
            if (row.getReport().getRole() == Role.SILENT) {
                members.put(
                        name,
                        new UnreachableMember(
                                row,
                                voters.stream()
                                        .anyMatch(voter -> voter.getName().equals(name))));
            }
        }
    }

    long voterCount() {
        return members.values().stream().filter(member -> member.isVoter).count();
    }

    /** Returns true if the reachable voters are too few for a quorum, even if all of them are healthy. */
    boolean isQuorumLost() {
        return voterCount() > 0
                && status.getQuorum().getVoters() - voterCount()
                        < status.getQuorum().getMajority();
    }

    /** Adds a consequence to the finding of each unreachable voter. */
    void addConsequenceToVoters(String consequence) {
        members.values().stream()
                .filter(member -> member.isVoter)
                .forEach(member -> member.consequences.add(consequence));
    }

    /**
     * Records a connection probe between members if its target is an unreachable member. Returns true if so, in which
     * case the caller must not report the probe.
     */
    boolean tryAttributeProbe(String sourceMember, DiagnoseReply.Reach probe) {
        UnreachableMember member = members.get(probe.getMember());
        if (member == null) {
            return false;
        }
        if (!probe.getProblem().isEmpty()) {
            member.closedPortsByMember
                    .computeIfAbsent(sourceMember, key -> new ArrayList<>())
                    .add(probe.getAddress());
        } else if (probe.getAddress().equals(member.address().getAdminAddress())) {
            // An open Raft port proves nothing, because the OS accepts connections even for a hung process.
            member.reachableFrom.add(sourceMember);
        }
        return true;
    }

    /**
     * Attributes a failed endpoint to the unreachable member with that admin address. Returns false if no unreachable
     * member matches.
     */
    boolean tryAttributeEndpointFailure(String endpoint) {
        Optional<UnreachableMember> owner = members.values().stream()
                .filter(member -> HostPorts.portOf(endpoint)
                                .equals(HostPorts.portOf(member.address().getAdminAddress()))
                        && isOnHost(member.address(), HostPorts.hostOf(endpoint)))
                .findFirst();
        owner.ifPresent(member -> member.consequences.add("the endpoint " + endpoint + " does not accept connections"));
        return owner.isPresent();
    }

    /**
     * Attributes a failed URL to an unreachable member that is the only member on the URL's host. Returns false if no
     * unreachable member matches. Ports are not compared, because an unreachable member's HTTP port is unknown.
     */
    boolean tryAttributeUrlFailure(String url, String host) {
        List<Optional<UnreachableMember>> membersOnHost = members.isEmpty()
                ? List.of()
                : status.getMembersList().stream()
                        .map(row -> row.getReport().getMember())
                        .filter(member -> isOnHost(member, host))
                        .map(member -> Optional.ofNullable(members.get(member.getName())))
                        .toList();
        Optional<UnreachableMember> owner = membersOnHost.size() == 1 ? membersOnHost.get(0) : Optional.empty();
        owner.ifPresent(member -> member.consequences.add(url + " does not respond"));
        return owner.isPresent();
    }

    private static boolean isOnHost(MemberAddress member, String host) {
        return HostPorts.isSameHost(HostPorts.hostOf(member.getAdminAddress()), host);
    }

    /** Adds one error for each unreachable member. */
    void addFindings(Findings findings) {
        members.forEach((name, member) -> {
            List<String> consequences = new ArrayList<>(member.consequences);
            consequences.addAll(describeClosedPorts(member));
            findings.addError(
                    "members",
                    name,
                    describeCause(member)
                            + (consequences.isEmpty() ? "" : ". As a result, " + String.join("; ", consequences)),
                    buildAdvice(name, member));
        });
    }

    private String describeCause(UnreachableMember member) {
        String reason = member.row.getSilentBecause();
        if (reason.isEmpty()) {
            String unreadyReason = member.row.getReport().getUnreadyBecause();
            return "it is running, but does not replicate"
                    + (unreadyReason.isEmpty() ? "" : " (" + unreadyReason + ")");
        }
        return member.reachableFrom.isEmpty()
                ? "it is down or partitioned (" + reason + ")"
                : "it responds to " + String.join(", ", member.reachableFrom) + ", but not to " + status.getAnsweredBy()
                        + " (" + reason + ")";
    }

    private String buildAdvice(String name, UnreachableMember member) {
        if (member.row.getSilentBecause().isEmpty()) {
            return "wait if it is starting; otherwise check its log";
        }
        if (!member.reachableFrom.isEmpty()) {
            return "check the network and the firewalls between " + status.getAnsweredBy() + " and " + name;
        }
        return "start it, or check its log and the network between the nodes; "
                + (isQuorumLost()
                        ? "if the quorum is permanently lost: recover plan"
                        : "if its data is lost: member replace " + name);
    }

    /**
     * Describes the member's ports that its peers cannot reach. Peers that fail to reach the same ports share one
     * message.
     */
    private static List<String> describeClosedPorts(UnreachableMember member) {
        Map<List<String>, List<String>> membersByPorts = new LinkedHashMap<>();
        member.closedPortsByMember.forEach((sourceMember, ports) ->
                membersByPorts.computeIfAbsent(ports, key -> new ArrayList<>()).add(sourceMember));
        return membersByPorts.entrySet().stream()
                .map(entry ->
                        String.join(", ", entry.getValue()) + " cannot reach " + String.join(" and ", entry.getKey()))
                .toList();
    }
}
