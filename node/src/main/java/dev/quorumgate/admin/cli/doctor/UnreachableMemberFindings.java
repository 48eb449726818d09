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
    private final Map<String, Silent> members = new LinkedHashMap<>();

    private static final class Silent {
        final StatusReply.Row row;
        final boolean isVoter;
        final List<String> consequences = new ArrayList<>();
        final Map<String, List<String>> closedPortsByMember = new LinkedHashMap<>();
        final Set<String> answered = new TreeSet<>();

        Silent(StatusReply.Row row, boolean isVoter) {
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
                        new Silent(
                                row,
                                voters.stream()
                                        .anyMatch(voter -> voter.getName().equals(name))));
            }
        }
    }

    long voters() {
        return members.values().stream().filter(member -> member.isVoter).count();
    }

    /** Returns true if the reachable voters are too few for a quorum, even if all of them are healthy. */
    boolean costTheMajority() {
        return voters() > 0
                && status.getQuorum().getVoters() - voters()
                        < status.getQuorum().getMajority();
    }

    /** Adds a consequence to the finding of each unreachable voter. */
    void addToVoters(String consequence) {
        members.values().stream()
                .filter(member -> member.isVoter)
                .forEach(member -> member.consequences.add(consequence));
    }

    /**
     * Records a connection probe between members if its target is an unreachable member. Returns true if so, in which
     * case the caller must not report the probe.
     */
    boolean takeReach(String from, DiagnoseReply.Reach reach) {
        Silent member = members.get(reach.getMember());
        if (member == null) {
            return false;
        }
        if (!reach.getProblem().isEmpty()) {
            member.closedPortsByMember
                    .computeIfAbsent(from, any -> new ArrayList<>())
                    .add(reach.getAddress());
        } else if (reach.getAddress().equals(member.address().getAdminAddress())) {
            // An open Raft port proves nothing, because the OS accepts connections even for a hung process.
                member.answered.add(from);
        }
        return true;
    }

    /**
     * Attributes a failed endpoint to the unreachable member with that admin address. Returns false if no unreachable
     * member matches.
     */
    boolean takeEndpoint(String endpoint) {
        Optional<Silent> owner = members.values().stream()
                .filter(member ->
                        Host.port(endpoint).equals(Host.port(member.address().getAdminAddress()))
                                && isOn(member.address(), Host.of(endpoint)))
                .findFirst();
        owner.ifPresent(member -> member.consequences.add("the endpoint " + endpoint + " does not accept connections"));
        return owner.isPresent();
    }

    /**
     * Attributes a failed URL to an unreachable member that is the only member on the URL's host. Returns false if no
     * unreachable member matches. Ports are not compared, because an unreachable member's HTTP port is unknown.
     */
    boolean takeUrl(String url, String host) {
        List<Optional<Silent>> there = members.isEmpty()
                ? List.of()
                : status.getMembersList().stream()
                        .map(row -> row.getReport().getMember())
                        .filter(member -> isOn(member, host))
                        .map(member -> Optional.ofNullable(members.get(member.getName())))
                        .toList();
        Optional<Silent> owner = there.size() == 1 ? there.get(0) : Optional.empty();
        owner.ifPresent(member -> member.consequences.add(url + " does not respond"));
        return owner.isPresent();
    }

    private static boolean isOn(MemberAddress member, String host) {
        return Host.isSame(Host.of(member.getAdminAddress()), host);
    }

    /** Adds one error for each unreachable member. */
    void report(Findings findings) {
        members.forEach((name, member) -> {
            List<String> consequences = new ArrayList<>(member.consequences);
            consequences.addAll(closedPorts(member));
            findings.error(
                    "members",
                    name,
                    cause(member) + (consequences.isEmpty() ? "" : ". As a result, " + String.join("; ", consequences)),
                    advice(name, member));
        });
    }

    private String cause(Silent member) {
        String reason = member.row.getSilentBecause();
        if (reason.isEmpty()) {
            String unready = member.row.getReport().getUnreadyBecause();
            return "it is running, but does not replicate" + (unready.isEmpty() ? "" : " (" + unready + ")");
        }
        return member.answered.isEmpty()
                ? "it is down or partitioned (" + reason + ")"
                : "it responds to " + String.join(", ", member.answered) + ", but not to " + status.getAnsweredBy()
                        + " (" + reason + ")";
    }

    private String advice(String name, Silent member) {
        if (member.row.getSilentBecause().isEmpty()) {
            return "wait if it is starting; otherwise check its log";
        }
        if (!member.answered.isEmpty()) {
            return "check the network and the firewalls between " + status.getAnsweredBy() + " and " + name;
        }
        return "start it, or check its log and the network between the nodes; "
                + (costTheMajority()
                        ? "if the quorum is permanently lost: recover plan"
                        : "if its data is lost: member replace " + name);
    }

    /**
     * Describes the member's ports that its peers cannot reach. Peers that fail to reach the same ports share one
     * message.
     */
    private static List<String> closedPorts(Silent member) {
        Map<List<String>, List<String>> membersByPorts = new LinkedHashMap<>();
        member.closedPortsByMember.forEach((from, ports) ->
                membersByPorts.computeIfAbsent(ports, any -> new ArrayList<>()).add(from));
        return membersByPorts.entrySet().stream()
                .map(same ->
                        String.join(", ", same.getValue()) + " cannot reach " + String.join(" and ", same.getKey()))
                .toList();
    }
}
