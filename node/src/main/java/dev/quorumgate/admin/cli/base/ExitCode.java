package dev.quorumgate.admin.cli.base;

/** The exit codes of commands. Scripts rely on the numbers. */
public enum ExitCode {
    DONE(0),
    FAILED(1),
    USAGE(2),
    NOT_FOUND(3),
    /** No endpoint answers. */
    UNREACHABLE(4),
    NO_QUORUM(5),
    /** Refused for safety. */
    REFUSED(6),
    AUTHENTICATION(7),
    /** The time is up, and it is unknown whether the command had an effect. */
    UNKNOWN(8),
    /** The cluster works, but not all of it. */
    DEGRADED(9);

    private final int number;

    ExitCode(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }
}
