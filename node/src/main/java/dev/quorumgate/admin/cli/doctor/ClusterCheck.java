package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.ClusterIdCheck;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.JoiningNode;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.proto.admin.Alarm;
import dev.quorumgate.proto.admin.AlarmKind;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.NodeReport;
import dev.quorumgate.proto.admin.QuorumSafety;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.proto.admin.StatusReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Checks the cluster status: the quorum, and the members' roles, alarms, advertised addresses and versions. */
public final class ClusterCheck {
    private static final String QUORUM = "quorum";
    private static final String ADDRESSES = "addresses";
    private static final String VERSIONS = "versions";

    private final StatusReply status;
    private final UnreachableMemberFindings unreachable;
    private final Findings findings;

    private ClusterCheck(StatusReply status, UnreachableMemberFindings unreachable, Findings findings) {
        this.status = status;
        this.unreachable = unreachable;
        this.findings = findings;
    }

    static void run(StatusReply status, UnreachableMemberFindings unreachable, Findings findings) {
        ClusterCheck check = new ClusterCheck(status, unreachable, findings);
        if (!ClusterIdCheck.hasCluster(status)) {
            check.reportPendingStartup();
            return;
        }
        check.checkQuorum();
        check.checkMembers();
        check.checkAddresses();
        check.checkVersions();
    }

    /** Returns an error message if several members claim to be the leader. */
    public static Optional<String> multipleLeadersError(StatusReply status) {
        List<String> leaders = status.getMembersList().stream()
                .map(StatusReply.Row::getReport)
                .filter(report -> report.getRole() == Role.LEADER)
                .map(report -> report.getMember().getName())
                .toList();
        return leaders.size() > 1
                ? Optional.of(String.join(" and ", leaders) + " are leaders at the same time")
                : Optional.empty();
    }

    /**
     * Returns an error message if the cluster has enough members to tolerate a failure, but too few of them are voters.
     */
    public static Optional<String> tooFewVotersError(StatusReply status) {
        int voters = status.getQuorum().getVoters();
        int members = memberAddresses(status).size();
        return ClusterConfiguration.hasTooFewVoters(voters, members)
                ? Optional.of("only " + voters + " of " + members
                        + " members are voters, so the loss of one voter stops all pushes")
                : Optional.empty();
    }

    private void reportPendingStartup() {
        for (StatusReply.Row row : status.getMembersList()) {
            findings.addError(
                    "start",
                    row.getReport().getMember().getName(),
                    row.getReport().getUnreadyBecause(),
                    "fix the cause, and the node continues automatically; also run 'doctor' on the other machines");
        }
    }

    private void checkQuorum() {
        QuorumSafety quorum = status.getQuorum();
        int sizeBefore = findings.size();
        boolean hasLeader = !status.getLeader().isEmpty();
        if (!hasLeader && (unreachable.isQuorumLost() || isElectionLikely())) {
            unreachable.addConsequenceToVoters("no leader has a quorum");
        } else if (!hasLeader) {
            findings.addError(
                    QUORUM,
                    "cluster",
                    "no leader has a quorum, although a majority of the voters is running",
                    "check the alarms, the logs, and the network between the nodes");
        }
        multipleLeadersError(status)
                .ifPresent(
                        problem -> findings.addError(
                                QUORUM,
                                "cluster",
                                problem,
                                "if this persists, stop the node that has lost its member list, and replace it: member replace"));
        boolean isAtRisk = quorum.getVoters() > 1 && quorum.getTolerance() < 1;
        String healthSummary = quorum.getSoundVoters() + " of " + quorum.getVoters() + " voters are healthy, "
                + (quorum.getTolerance() < 0 ? "too few for a quorum" : "one more failure loses the quorum");
        Optional<String> tooFewVoters = tooFewVotersError(status);
        if (tooFewVoters.isPresent()) {
            findings.addError(QUORUM, "cluster", tooFewVoters.get(), "promote the non-voters: member promote");
        } else if (isAtRisk && quorum.getTolerance() < quorum.getSoundVoters() - quorum.getMajority()) {
            findings.addError(
                    QUORUM,
                    "cluster",
                    CliMessages.fromProto(quorum).describe(),
                    "repair the broken links between the voters");
        } else if (isAtRisk && (unreachable.isQuorumLost() || areReachableVotersHealthy())) {
            unreachable.addConsequenceToVoters(healthSummary);
        } else if (hasLeader && quorum.getTolerance() < 0) {
            findings.addError(
                    QUORUM,
                    "cluster",
                    "there is a leader, but only " + quorum.getSoundVoters() + " of " + quorum.getVoters()
                            + " voters are healthy",
                    "resolve the members' problems; the cluster needs no recovery while it has a leader");
        } else if (isAtRisk) {
            findings.addError(
                    QUORUM,
                    "cluster",
                    healthSummary,
                    quorum.getVoters() == 2
                            ? "two voters tolerate no more failures than one; add a third: member add HOST --promote"
                            : "repair the unhealthy voters, or replace one: member replace");
        } else if (quorum.getVoters() % 2 == 0 && quorum.getVoters() > 0) {
            findings.addWarning(
                    QUORUM,
                    "cluster",
                    quorum.getVoters() + " voters tolerate no more failures than " + (quorum.getVoters() - 1),
                    "use three or five voters");
        }
        if (hasLeader && !isAtRisk) {
            findings.addOkIfNoNewFindings(
                    sizeBefore,
                    QUORUM,
                    "cluster",
                    quorum.getVoters() == 1
                            ? "a single-node cluster"
                            : quorum.getTolerance() + " of " + quorum.getVoters() + " voters may fail");
        }
    }

    /**
     * Returns true if a voter is unreachable and no member has raised the {@code NO_LEADER} alarm yet. The unreachable
     * voter may then have been the leader until just now.
     */
    private boolean isElectionLikely() {
        return unreachable.voterCount() > 0
                && status.getMembersList().stream()
                        .flatMap(row -> row.getReport().getAlarmsList().stream())
                        .noneMatch(alarm -> alarm.getKind() == AlarmKind.NO_LEADER);
    }

    private boolean areReachableVotersHealthy() {
        QuorumSafety quorum = status.getQuorum();
        return unreachable.voterCount() > 0 && quorum.getSoundVoters() + unreachable.voterCount() == quorum.getVoters();
    }

    private void checkMembers() {
        for (StatusReply.Row row : status.getMembersList()) {
            NodeReport report = row.getReport();
            String name = report.getMember().getName();
            if (report.getRole() == Role.WAITING) {
                findings.addWarning("members", name, "it is waiting to be added", commandToAdd(report.getMember()));
            } else if (report.getRole() == Role.NON_VOTER) {
                findings.addWarning(
                        "members", name, "it is a non-voter", "member promote " + name + ", once it has caught up");
            }
            if (report.getDrained()) {
                findings.addWarning(
                        "members", name, "it is drained", "undrain " + name + ", when the " + "maintenance is over");
            }
            if (!row.getNotReplicatingBecause().isEmpty()) {
                findings.addError(
                        "members",
                        name,
                        "it is not replicating: " + row.getNotReplicatingBecause(),
                        "wait if 'status' shows that its lag is decreasing; otherwise check its log, disk and network,"
                                + " or replace it: member replace " + name);
            }
            for (Alarm alarm : report.getAlarmsList()) {
                if (alarm.getKind() == AlarmKind.NO_LEADER && unreachable.isQuorumLost()) {
                    unreachable.addConsequenceToVoters(name + " has the alarm NO_LEADER");
                    continue;
                }
                findings.addError(
                        "alarms",
                        alarm.getMember(),
                        alarm.getKind() + ": " + alarm.getDetail(),
                        "fix the cause; then run 'alarm clear' to recheck immediately");
            }
        }
    }

    private void checkAddresses() {
        int sizeBefore = findings.size();
        List<MemberAddress> members = memberAddresses(status);
        Map<String, String> owners = new HashMap<>();
        for (MemberAddress member : members) {
            for (String address : List.of(member.getRaftAddress(), member.getAdminAddress())) {
                String other = owners.putIfAbsent(address, member.getName());
                if (other != null) {
                    findings.addError(
                            ADDRESSES,
                            member.getName(),
                            address + " is also an address of " + other,
                            "give each member its own addresses: --cluster.advertise-address, "
                                    + "--admin.advertise-address");
                }
            }
        }
        List<MemberAddress> loopback = members.stream()
                .filter(member -> HostPorts.isLoopback(HostPorts.hostOf(member.getRaftAddress())))
                .toList();
        if (members.size() > 1 && !loopback.isEmpty()) {
            boolean isMixed = loopback.size() < members.size();
            String names = loopback.stream().map(MemberAddress::getName).collect(Collectors.joining(", "));
            if (isMixed) {
                findings.addError(
                        ADDRESSES,
                        names,
                        "its address is a loopback address, which other machines cannot reach",
                        "start it with --cluster.advertise-address, then run: member replace");
            } else {
                findings.addWarning(
                        ADDRESSES,
                        names,
                        "all members are on the same machine, and fail with it",
                        "use three machines; a single machine is only for testing");
            }
        }
        findings.addOkIfNoNewFindings(sizeBefore, ADDRESSES, "cluster", "each member has its own addresses");
    }

    private void checkVersions() {
        Set<String> versions = new TreeSet<>();
        status.getMembersList().stream()
                .map(row -> row.getReport().getVersion())
                .filter(version -> !version.isEmpty())
                .forEach(versions::add);
        if (versions.size() > 1) {
            findings.addWarning(
                    VERSIONS, "cluster", "members run " + String.join(" and ", versions), "finish the upgrade");
        } else if (!versions.isEmpty()) {
            findings.addOk(VERSIONS, "cluster", "all run " + versions.iterator().next());
        }
    }

    private String commandToAdd(MemberAddress joiningNode) {
        return JoiningNode.buildAddOrReplaceCommand(
                Member.fromProto(joiningNode),
                memberAddresses(status).stream().map(Member::fromProto).toList());
    }

    /**
     * Returns the addresses of all members. Omits joining nodes, which may have the address of the member that they
     * will replace.
     */
    private static List<MemberAddress> memberAddresses(StatusReply status) {
        return status.getMembersList().stream()
                .map(StatusReply.Row::getReport)
                .filter(report -> report.getRole() != Role.WAITING)
                .map(NodeReport::getMember)
                .toList();
    }
}
