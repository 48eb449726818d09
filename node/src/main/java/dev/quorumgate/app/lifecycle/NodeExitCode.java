package dev.quorumgate.app.lifecycle;

import dev.quorumgate.cluster.raft.base.NodeFaults;

/** The exit codes of {@code quorumgate serve}. */
public enum NodeExitCode {
    STOPPED(0),
    CANNOT_START(1),
    USAGE(2),
    CANNOT_APPLY(10),
    LOG_FAILED(11),
    /** A restart would end in the same way. */
    REMOVED(12),
    RAFT_STOPPED(13),
    /** Its disk is nearly full. It stopped cleanly, before its files could be damaged. */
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
            case RAFT_STOPPED -> RAFT_STOPPED;
        };
    }
}
