package dev.quorumgate.clustertests.faults;

import dev.quorumgate.clustertests.harness.ClusterNode;
import java.util.List;
import java.util.Optional;

/**
 * A combination of slow disks and packet loss under which a cluster must keep serving.
 *
 * @param syncMillis the fsync latencies of the leader, the first follower and the second follower
 * @param lossy the members whose links lose {@code lossPercent} of their packets, in each direction
 * @param dying the member to kill ten seconds into the fault, or empty to kill none
 * @param failuresMax the number of pushes that may fail at each target
 */
record Degradation(
        List<Integer> syncMillis, int lossPercent, List<Place> lossy, Optional<Place> dying, int failuresMax) {
    /** The role of a member before the fault. */
    enum Place {
        LEADER,
        FOLLOWER,
        OTHER;

        /** Returns the node with this role, from a list in the order of the enum constants. */
        ClusterNode in(List<ClusterNode> nodes) {
            return nodes.get(List.of(values()).indexOf(this));
        }
    }

    static Degradation fsync(int leaderMillis, int followerMillis, int otherMillis) {
        return new Degradation(List.of(leaderMillis, followerMillis, otherMillis), 0, List.of(), Optional.empty(), 0);
    }

    static Degradation loss(int percent, Place... places) {
        return new Degradation(List.of(0, 0, 0), percent, List.of(places), Optional.empty(), 0);
    }

    Degradation thenKill(Place place) {
        return new Degradation(syncMillis, lossPercent, lossy, Optional.of(place), failuresMax);
    }

    Degradation mayFail(int pushes) {
        return new Degradation(syncMillis, lossPercent, lossy, dying, pushes);
    }

    @Override
    public String toString() {
        return (lossy.isEmpty() ? "fsync of " + syncMillis + " ms" : "loss of " + lossPercent + " % at " + lossy)
                + dying.map(place -> ", then " + place + " dies").orElse("");
    }
}
