package dev.quorumgate.cluster.leader;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.common.text.ByteCount;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the cluster has enough disk space and memory to accept pushes. A quorum of voters must respond and
 * have free disk space, and no voter may be low on memory.
 *
 * <p>A minority of full disks is tolerated, because those nodes shut down cleanly and the others still form a quorum.
 * In contrast, a node that runs out of memory crashes, and all other nodes hold the same groups.
 */
final class DiskSpacePolicy {
    private DiskSpacePolicy() {}

    /**
     * The disk and memory status of a voter.
     *
     * @param diskFull true if the voter has raised {@code NOSPACE}
     * @param outOfMemory true if the voter has raised {@code NOMEMORY}
     * @param unresponsive true if the voter has not responded recently
     */
    record Voter(
            String name, boolean diskFull, boolean outOfMemory, boolean unresponsive, Optional<NodeReport.Disk> disk) {
        private String describeDiskSpace() {
            return disk.map(space -> name + " (" + ByteCount.format(space.freeBytes()) + " free, "
                            + ByteCount.format(space.reserveBytes()) + " must stay free)")
                    .orElse(name);
        }
    }

    /** Returns why pushes must be rejected, or empty if they can be accepted. */
    static Optional<String> findRejectionReason(List<Voter> voters) {
        List<String> outOfMemory = voters.stream()
                .filter(voter -> voter.outOfMemory && !voter.unresponsive)
                .map(Voter::name)
                .sorted()
                .toList();
        if (!outOfMemory.isEmpty()) {
            return Optional.of("the memory of " + String.join(", ", outOfMemory)
                    + " is nearly full; delete groups or series, or give all members more memory (" + Alarm.HEAP_SETTING
                    + "). Scrapes and deletions still work");
        }
        int quorumSize = QuorumSafety.quorumSizeOf(voters.size());
        long votersWithSpace = voters.stream()
                .filter(voter -> !voter.diskFull && !voter.unresponsive)
                .count();
        List<String> diskFull = voters.stream()
                .filter(Voter::diskFull)
                .map(Voter::describeDiskSpace)
                .sorted()
                .toList();
        List<String> unresponsive = voters.stream()
                .filter(voter -> voter.unresponsive && !voter.diskFull)
                .map(Voter::name)
                .sorted()
                .toList();
        // Unresponsive voters alone are no reason to reject pushes: replication itself detects a loss of quorum.
        if (diskFull.isEmpty() || votersWithSpace >= quorumSize) {
            return Optional.empty();
        }
        return Optional.of((diskFull.size() == 1 ? "the disk of " : "the disks of ") + String.join(", ", diskFull)
                + (diskFull.size() == 1 ? " is" : " are") + " nearly full"
                + (unresponsive.isEmpty() ? "" : ", and there is no response from " + String.join(", ", unresponsive))
                + "; free some space there. Scrapes and deletions still work");
    }
}
