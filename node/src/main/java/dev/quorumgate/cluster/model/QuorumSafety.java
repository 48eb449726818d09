package dev.quorumgate.cluster.model;

import dev.quorumgate.cluster.quorum.Connectivity;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Collection;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The failure tolerance of a cluster: how many voters it can lose and still have a quorum.
 *
 * @param healthy the number of voters that respond, are caught up and have free disk space
 * @param diskFull the number of voters that would be healthy if they had free disk space
 * @param diverged the number of voters that replicate, but whose data differs from a quorum's
 * @param tolerance how many more voters can fail without a loss of quorum, as {@link Connectivity} defines it; negative
 *     if the quorum is already lost
 */
public record QuorumSafety(int voters, int quorumSize, int healthy, int diskFull, int diverged, int tolerance) {
    static QuorumSafety of(
            Collection<Member> voters,
            Predicate<NodeId> isHealthy,
            Predicate<NodeId> isDiskFull,
            Predicate<NodeId> isDiverged,
            Connectivity connectivity) {
        int quorumSize = quorumSizeOf(voters.size());
        Set<NodeId> healthy = voters.stream().map(Member::id).filter(isHealthy).collect(Collectors.toSet());
        int diskFull = (int) voters.stream().map(Member::id).filter(isDiskFull).count();
        int diverged = (int) voters.stream().map(Member::id).filter(isDiverged).count();
        return new QuorumSafety(
                voters.size(),
                quorumSize,
                healthy.size(),
                diskFull,
                diverged,
                connectivity.tolerance(healthy, quorumSize));
    }

    /**
     * Returns whether a quorum of voters is available. Voters with full disks count, because they are still running,
     * although they reject pushes. So do diverged voters, which still vote.
     */
    public boolean hasQuorum() {
        return healthy + diskFull + diverged >= quorumSize;
    }

    public static int quorumSizeOf(int voters) {
        return voters / 2 + 1;
    }

    /** Returns a human-readable summary of the voter counts and the failure tolerance. */
    public String describe() {
        String counts = voters + (voters == 1 ? " voter, " : " voters, ") + healthy + " healthy: ";
        if (tolerance < 0 && healthy >= quorumSize) {
            return counts + "broken links may prevent an election";
        }
        if (tolerance < 0 && healthy + diverged >= quorumSize) {
            return counts + "the quorum depends on a diverged member";
        }
        if (tolerance < 0) {
            return counts
                    + (hasQuorum()
                            ? "too few members have disk space for pushes"
                            : "no majority, nothing can be stored");
        }
        return counts + (tolerance == 0 ? "the next failure stops the cluster" : tolerance + " more may fail");
    }
}
