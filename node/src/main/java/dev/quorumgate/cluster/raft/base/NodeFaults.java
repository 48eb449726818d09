package dev.quorumgate.cluster.raft.base;

import java.nio.file.Path;

/**
 * Handles fatal faults of this node. After a fault, Ratis leaves the process looking alive, so the implementation must
 * terminate it. The handler runs on Ratis threads, must return immediately, and may be called more than once.
 */
public interface NodeFaults {
    /** The kinds of fatal fault that terminate a node. */
    enum Fault {
        /** A log entry could not be applied, because of a disk error or a bug. */
        CANNOT_APPLY,
        /** The Raft log could not be written. */
        LOG_FAILED,
        /** This node was removed from the cluster. A restart would fail in the same way. */
        REMOVED,
        /** Another member is too old to read the entries that this node would write. */
        OUTDATED_MEMBER,
        /** Ratis stopped for another reason. */
        RAFT_STOPPED
    }

    /**
     * Reports a fatal fault.
     *
     * @param detail a message that tells the operator what happened and what to do
     */
    void report(Fault fault, String detail);

    /** Returns recovery advice for a state machine bug, which is likely to affect all members. */
    static String recoveryAdvice(Path storage) {
        return "If this happens on all members, stop them and run: quorumgate recover plan " + storage
                + "; see 'An entry cannot be applied' in docs/reference/recovery.md";
    }
}
