package dev.quorumgate.cluster.model;

import dev.quorumgate.storage.directory.NodeId;
import java.util.Collection;
import java.util.function.Predicate;

/**
 * The failure tolerance of a cluster: how many voters it can lose and still have a quorum.
 *
 * @param healthy the number of voters that respond, are caught up and have free disk space
 * @param full the number of voters that would be healthy if they had free disk space
 * @param tolerance how many more voters can fail without a loss of quorum; negative if the quorum is already lost
 */
public record QuorumSafety(int voters, int majority, int healthy, int full, int tolerance) {
    public static QuorumSafety of(Collection<Member> voters, Predicate<NodeId> isHealthy) {
        return of(voters, isHealthy, id -> false);
    }

    static QuorumSafety of(Collection<Member> voters, Predicate<NodeId> isHealthy, Predicate<NodeId> isFull) {
        int majority = majorityOf(voters.size());
        int healthy = (int) voters.stream().map(Member::id).filter(isHealthy).count();
        int full = (int) voters.stream().map(Member::id).filter(isFull).count();
        return new QuorumSafety(voters.size(), majority, healthy, full, healthy - majority);
    }

    /**
     * Returns whether a quorum of voters is available. Voters with full disks count, because they are still running,
     * although they reject pushes.
     */
    public boolean hasMajority() {
        return healthy + full >= majority;
    }

    public static int majorityOf(int voters) {
        return voters / 2 + 1;
    }

    /** Returns a human-readable summary of the voter counts and the failure tolerance. */
    public String describe() {
        String counts = voters + (voters == 1 ? " voter, " : " voters, ") + healthy + " healthy: ";
        if (tolerance < 0) {
            return counts
                    + (hasMajority()
                            ? "too few members have disk space for pushes"
                            : "no majority, nothing can be stored");
        }
        return counts + (tolerance == 0 ? "the next failure stops the cluster" : tolerance + " more may fail");
    }
}
