package dev.quorumgate.cluster.model;

import dev.quorumgate.storage.folder.NodeId;
import java.util.Collection;
import java.util.function.Predicate;

/**
 * How many voters a cluster can lose.
 *
 * @param sound voters that answer, are caught up and have free disk space
 * @param tolerance how many more voters can fail before the quorum is lost; negative if it is lost
 */
public record QuorumSafety(int voters, int majority, int sound, int tolerance) {
    public static QuorumSafety of(Collection<Member> voters, Predicate<NodeId> isSound) {
        int majority = majorityOf(voters.size());
        int sound = (int) voters.stream().map(Member::id).filter(isSound).count();
        return new QuorumSafety(voters.size(), majority, sound, sound - majority);
    }

    /** The size of a majority. */
    public static int majorityOf(int voters) {
        return voters / 2 + 1;
    }

    /** A summary for operators. */
    public String words() {
        String counts = voters + (voters == 1 ? " voter, " : " voters, ") + sound + " healthy: ";
        if (tolerance < 0) {
            return counts + "no majority, nothing can be stored";
        }
        return counts + (tolerance == 0 ? "the next failure stops the cluster" : tolerance + " more may fail");
    }
}
