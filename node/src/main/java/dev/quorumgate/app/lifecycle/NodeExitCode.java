package dev.quorumgate.app.lifecycle;

import dev.quorumgate.cluster.raft.base.NodeFaults;

/** The exit codes of {@code quorumgate serve}. */
public enum NodeExitCode {
    STOPPED(0),
    CANNOT_START(1),
    USAGE(2),
    CANNOT_APPLY(10),
    LOG_FAILED(11),
    /** The member was removed from its cluster. A restart would exit with the same code. */
    REMOVED(12),
    RAFT_STOPPED(13),
    /** The disk is nearly full, so the node shut down cleanly before its files could be corrupted. */
    NO_SPACE(14);

    private final int number;

    NodeExitCode(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    static NodeExitCode of(NodeFaults.Fault fault) {
        return switch (fault) {
            case CANNOT_APPLY -> CANNOT_APPLY;
            case LOG_FAILED -> LOG_FAILED;
            case REMOVED -> REMOVED;
            case OUTDATED_MEMBER -> CANNOT_START;
            case RAFT_STOPPED -> RAFT_STOPPED;
        };
    }
}
