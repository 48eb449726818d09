package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.proto.admin.StatusReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The voters that may store a vote too late. A candidate waits for between half of the election timeout and all of it. */
record SlowElections(List<NodeReport> voters) {
    private static final String CHECK = "elections";

    /** A disk that needs a longer election timeout could not store pushes either. */
    private static final long SECONDS_MAX = 30;

    static Optional<SlowElections> of(StatusReply status, long silentVoters) {
        List<NodeReport> slow = status.getMembersList().stream()
                .map(StatusReply.Row::getReport)
                .filter(report ->
                        report.getVotersCount() > 1 && report.getVotersList().contains(report.getMember()))
                .map(NodeReport::new)
                .filter(voter ->
                        neededTimeout(voter).toMillis() > voter.message().getElectionTimeoutMillis())
                .toList();
        // An election needs no slow voter if the fast ones are a quorum, without a present leader.
        long fast = status.getQuorum().getVoters() - silentVoters - slow.size();
        boolean isFastLeader = !status.getLeader().isEmpty()
                && slow.stream().noneMatch(voter -> voter.role() == RaftStatus.Role.LEADER);
        return slow.isEmpty()
                        || fast - (isFastLeader ? 1 : 0) >= status.getQuorum().getMajority()
                ? Optional.empty()
                : Optional.of(new SlowElections(slow));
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
        String advice = seconds > SECONDS_MAX
                ? "repair the storage; no --raft.election-timeout is long enough for a disk this slow"
                : "repair the storage, or restart the members with --raft.election-timeout=" + seconds
                        + (hasLeader ? "s, the leader last" : "s");
        if (hasLeader) {
            findings.warning(CHECK, "cluster", "the next election may fail because disks are slow: " + cause, advice);
        } else {
            findings.error(CHECK, "cluster", "elections fail because disks are slow: " + cause, advice);
        }
    }
}
