package dev.quorumgate.cluster.leader;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.common.text.ByteCount;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether pushes can be stored. A majority of the voters must answer and have free disk space, and no voter may be
 * short of memory. A minority of full disks does not stop pushes: the others are a majority, and the node with the full disk
 * stops cleanly. But a node that runs out of memory dies immediately, and the others have the same groups.
 */
final class DiskSpacePolicy {
    private DiskSpacePolicy() {}

    /**
     * The state of a voter.
     *
     * @param full whether it has raised {@code NOSPACE}
     * @param outOfMemory whether it has raised {@code NOMEMORY}
     * @param silent whether it has not answered for a while
     */
    record Voter(String name, boolean full, boolean outOfMemory, boolean silent, Optional<NodeReport.Disk> disk) {
        private String description() {
            return disk.map(known -> name + " (" + ByteCount.text(known.freeBytes()) + " free, "
                            + ByteCount.text(known.reserveBytes()) + " must stay free)")
                    .orElse(name);
        }
    }

    /** Why pushes are refused; empty if they are not. */
    static Optional<String> refusal(List<Voter> voters) {
        List<String> outOfMemory = voters.stream()
                .filter(voter -> voter.outOfMemory && !voter.silent)
                .map(Voter::name)
                .sorted()
                .toList();
        if (!outOfMemory.isEmpty()) {
            return Optional.of("the memory of " + String.join(", ", outOfMemory)
                    + " is nearly full; delete groups or series, or give all members more memory (" + Alarm.HEAP_SETTING
                    + "). Scrapes and deletions still work");
        }
        int majority = QuorumSafety.majorityOf(voters.size());
        long withRoom =
                voters.stream().filter(voter -> !voter.full && !voter.silent).count();
        List<String> full = voters.stream()
                .filter(Voter::full)
                .map(Voter::description)
                .sorted()
                .toList();
        List<String> silent = voters.stream()
                .filter(voter -> voter.silent && !voter.full)
                .map(Voter::name)
                .sorted()
                .toList();
        // Silent voters alone are no reason to refuse: replication detects the loss of a majority itself.
        if (full.isEmpty() || withRoom >= majority) {
            return Optional.empty();
        }
        return Optional.of((full.size() == 1 ? "the disk of " : "the disks of ") + String.join(", ", full)
                + (full.size() == 1 ? " is" : " are") + " nearly full"
                + (silent.isEmpty() ? "" : ", and there is no response from " + String.join(", ", silent))
                + "; free some space there. Scrapes and deletions still work");
    }
}
