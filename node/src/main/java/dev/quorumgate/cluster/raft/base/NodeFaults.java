package dev.quorumgate.cluster.raft.base;

import java.nio.file.Path;

/**
 * Handles faults after which this node cannot continue. Ratis then leaves a process that still seems to run, so the implementation must end
 * it. Called on threads of Ratis: must return at once, and may be called more than once.
 */
public interface NodeFaults {
    /** The faults. */
    enum Fault {
        /** A log entry could not be applied, because of the disk or a bug. */
        CANNOT_APPLY,
        /** The Raft log could not be written. */
        LOG_FAILED,
        /** The other members removed this node. A restart would end in the same way. */
        REMOVED,
        /** Ratis stopped for another reason. */
        RAFT_STOPPED
    }

    /**
     * Reports a fault.
     *
     * @param detail what happened and what to do
     */
    void report(Fault fault, String detail);

    /** Returns the advice for a fault of the state machine, which is likely to hit all members. */
    static String remedyForABug(Path storage) {
        return "If this happens on all members, stop them and run: quorumgate recover plan " + storage
                + "; see 'An entry cannot be applied' in docs/operating/recovery.md";
    }
}
