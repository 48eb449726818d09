package dev.quorumgate.cluster.model;

import dev.quorumgate.storage.folder.NodeId;
import java.util.Collection;
import java.util.function.Predicate;

/**
 * How many voters a cluster can lose.
 *
 * @param sound voters that answer, are caught up and have free disk space
 * @param full voters that would be sound if they had free disk space
 * @param tolerance how many more voters can fail before the quorum is lost; negative if it is lost
 */
public record QuorumSafety(int voters, int majority, int sound, int full, int tolerance) {
    public static QuorumSafety of(Collection<Member> voters, Predicate<NodeId> isSound) {
        return of(voters, isSound, id -> false);
    }

    static QuorumSafety of(Collection<Member> voters, Predicate<NodeId> isSound, Predicate<NodeId> isFull) {
        int majority = majorityOf(voters.size());
        int sound = (int) voters.stream().map(Member::id).filter(isSound).count();
        int full = (int) voters.stream().map(Member::id).filter(isFull).count();
        return new QuorumSafety(voters.size(), majority, sound, full, sound - majority);
    }

    /** Whether a majority takes part. Voters with full disks count: they refuse pushes, but are not lost. */
    public boolean hasMajority() {
        return sound + full >= majority;
    }

    /** The size of a majority. */
    public static int majorityOf(int voters) {
        return voters / 2 + 1;
    }

    /** A summary for operators. */
    public String words() {
        String counts = voters + (voters == 1 ? " voter, " : " voters, ") + sound + " healthy: ";
        if (tolerance < 0) {
            return counts
                    + (hasMajority() ? "too few have disk space for pushes" : "no majority, nothing can be stored");
        }
        return counts + (tolerance == 0 ? "the next failure stops the cluster" : tolerance + " more may fail");
    }
}
