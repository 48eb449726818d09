package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.proto.admin.StatusReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The voters that may store a vote too late. A candidate waits for between half of the election timeout and all of it. */
record SlowElections(List<NodeReport> voters) {
    private static final String CHECK = "elections";

    static Optional<SlowElections> of(StatusReply status) {
        List<NodeReport> slow = status.getMembersList().stream()
                .map(StatusReply.Row::getReport)
                .filter(report -> report.getVotersList().contains(report.getMember()))
                .map(NodeReport::new)
                .filter(voter ->
                        neededTimeout(voter).toMillis() > voter.message().getElectionTimeoutMillis())
                .toList();
        return slow.isEmpty() ? Optional.empty() : Optional.of(new SlowElections(slow));
    }

    private static Duration neededTimeout(NodeReport voter) {
        return voter.voteTime().multipliedBy(2);
    }

    void report(boolean hasLeader, Findings findings) {
        String cause = "a vote needs two fsyncs, and each takes "
                + voters.stream()
                        .map(voter -> voter.message().getSyncMillis() + " ms on "
                                + voter.self().name())
                        .collect(Collectors.joining(", "));
        long seconds = voters.stream()
                .mapToLong(voter -> neededTimeout(voter).toSeconds() + 1)
                .max()
                .orElseThrow();
        String advice = "repair the storage, or restart the members with --raft.election-timeout=" + seconds + "s";
        if (hasLeader) {
            findings.warning(
                    CHECK,
                    "cluster",
                    "the next election may fail because disks are slow: " + cause,
                    advice + ", the leader last");
        } else {
            findings.error(CHECK, "cluster", "elections fail because disks are slow: " + cause, advice);
        }
    }
}
