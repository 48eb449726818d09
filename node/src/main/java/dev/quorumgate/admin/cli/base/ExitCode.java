package dev.quorumgate.admin.cli.base;

/** The exit codes of commands. Scripts rely on the numbers. */
public enum ExitCode {
    DONE(0),
    FAILED(1),
    USAGE(2),
    NOT_FOUND(3),
    /** No endpoint responds. */
    UNREACHABLE(4),
    NO_QUORUM(5),
    /** The command was rejected for safety. */
    REFUSED(6),
    AUTHENTICATION(7),
    /** The command timed out or lost its connection, and may or may not have taken effect. */
    UNKNOWN(8),
    /** The cluster is available, but not fully healthy. */
    DEGRADED(9);

    private final int number;

    ExitCode(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }
}
