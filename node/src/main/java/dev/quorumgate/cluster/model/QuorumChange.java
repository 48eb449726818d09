package dev.quorumgate.cluster.model;

import dev.quorumgate.cluster.quorum.Connectivity;
import dev.quorumgate.storage.directory.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The effect of a membership change on the quorum.
 *
 * @param votersAfter the names of the voters after the change
 */
public record QuorumChange(QuorumSafety before, QuorumSafety after, List<String> votersAfter) {
    public QuorumChange {
        votersAfter = List.copyOf(votersAfter);
    }

    /** Computes the failure tolerance before and after a membership change. */
    public static QuorumChange of(
            ClusterConfiguration before,
            ClusterConfiguration after,
            Predicate<NodeId> isHealthy,
            Connectivity connectivity) {
        return new QuorumChange(
                QuorumSafety.of(before.voters(), isHealthy, id -> false, id -> false, connectivity),
                QuorumSafety.of(after.voters(), isHealthy, id -> false, id -> false, connectivity),
                after.voters().stream().map(Member::name).toList());
    }

    /** The risk that a membership change poses to the quorum. */
    public enum Risk {
        SAFE,
        /** The cluster tolerates a voter failure before the change, but not afterwards. */
        ENDANGERS,
        /** The cluster would have no quorum. */
        LOSES
    }

    public Risk evaluateRisk() {
        if (after.voters() == 0 || after.tolerance() < 0) {
            return Risk.LOSES;
        }
        return after.tolerance() < before.tolerance() && after.tolerance() < 1 ? Risk.ENDANGERS : Risk.SAFE;
    }

    /** Returns whether an operator may force the change, which requires at least one voter to remain. */
    public boolean canBeForced() {
        return after.voters() > 0;
    }

    /** Returns advice for the operator if the change increases the voter count to an even number. */
    public Optional<String> voterCountHint() {
        if (before.voters() == 1 && after.voters() == 2) {
            return Optional.of("from now on losing either voter stops the cluster; add a third voter");
        }
        if (after.voters() > before.voters() && after.voters() % 2 == 0) {
            return Optional.of(after.voters() + " voters tolerate no more failures than " + before.voters()
                    + "; increase the number of voters to " + (after.voters() + 1));
        }
        return Optional.empty();
    }
}
