package dev.quorumgate.clustertests.faults;

import dev.quorumgate.clustertests.harness.ClusterNode;
import java.util.List;
import java.util.Optional;

/**
 * A combination of slow disks and packet loss under which a cluster must keep serving.
 *
 * @param syncMillis the fsync latencies of the leader, the first follower and the second follower
 * @param lossy the members whose links lose {@code lossPercent} of their packets, in each direction
 * @param victim the member to kill ten seconds into the fault, or empty to kill none
 * @param failuresMax the number of pushes that may fail at each target
 */
record Degradation(
        List<Integer> syncMillis,
        int lossPercent,
        List<InitialRole> lossy,
        Optional<InitialRole> victim,
        int failuresMax) {
    /** The role of a member before the fault. */
    enum InitialRole {
        LEADER,
        FOLLOWER,
        OTHER;

        /** Returns the node with this role, from a list in the order of the enum constants. */
        ClusterNode selectFrom(List<ClusterNode> nodes) {
            return nodes.get(List.of(values()).indexOf(this));
        }
    }

    static Degradation slowFsync(int leaderMillis, int followerMillis, int otherMillis) {
        return new Degradation(List.of(leaderMillis, followerMillis, otherMillis), 0, List.of(), Optional.empty(), 0);
    }

    static Degradation packetLoss(int percent, InitialRole... roles) {
        return new Degradation(List.of(0, 0, 0), percent, List.of(roles), Optional.empty(), 0);
    }

    Degradation thenKill(InitialRole role) {
        return new Degradation(syncMillis, lossPercent, lossy, Optional.of(role), failuresMax);
    }

    Degradation allowFailures(int pushes) {
        return new Degradation(syncMillis, lossPercent, lossy, victim, pushes);
    }

    @Override
    public String toString() {
        return (lossy.isEmpty() ? "fsync of " + syncMillis + " ms" : "loss of " + lossPercent + " % at " + lossy)
                + victim.map(role -> ", then " + role + " dies").orElse("");
    }
}
