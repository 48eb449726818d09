package dev.quorumgate.gateway.request;

import dev.quorumgate.state.command.Outcome;

/** The reason why a request was rejected, with its HTTP status. The admin port reports the same status for a push. */
public enum RefusalReason {
    // Detected by the node that received the request.
    MALFORMED(400, "malformed"),
    UNSUPPORTED_TYPE(415, "malformed"),
    /** The push has more series or longer labels than the flags allow. */
    PUSH_LIMIT(400, "limit"),
    TOO_LARGE(413, "limit"),
    /** The body arrived too slowly. */
    TIMEOUT(408, "timeout"),
    /** The password is missing or wrong. */
    UNAUTHORIZED(401, "unauthorized"),
    FORBIDDEN(403, "forbidden"),
    NOT_FOUND(404, "malformed"),
    /** The number of matching groups differs from the number that a deletion expects. */
    UNEXPECTED_COUNT(409, "malformed"),
    /** The request needs a log format that some member cannot read. */
    NOT_UPGRADED(409, "malformed"),

    // Detected by the state machine.
    INCONSISTENT(400, "inconsistent"),
    NOT_ADDABLE(400, "inconsistent"),
    KEY_REUSED(422, "inconsistent"),
    STORE_LIMIT(400, "limit"),
    RULE_LIMIT(429, "limit"),
    GROUP_TOO_LARGE(413, "limit"),

    // The request may be valid, but the node or cluster cannot serve it now.
    UNAVAILABLE(503, "unavailable"),
    /** The request was delayed, and its client has disconnected. */
    ABANDONED(503, "abandoned"),
    NO_SPACE(507, "no_space"),
    OUTCOME_UNKNOWN(504, "unknown");

    private final int status;
    private final String metricLabel;

    RefusalReason(int status, String metricLabel) {
        this.status = status;
        this.metricLabel = metricLabel;
    }

    public static RefusalReason of(Outcome.Cause cause) {
        return switch (cause) {
            case INCONSISTENT -> INCONSISTENT;
            case NOT_ADDABLE -> NOT_ADDABLE;
            case KEY_REUSED -> KEY_REUSED;
            case LIMIT -> STORE_LIMIT;
            case RULE_LIMIT -> RULE_LIMIT;
            case TOO_LARGE -> GROUP_TOO_LARGE;
            case DENIED -> FORBIDDEN;
        };
    }

    public int status() {
        return status;
    }

    /** Returns the value of the {@code reason} label in the refused pushes metric. */
    public String metricLabel() {
        return metricLabel;
    }

    /** Returns whether retrying the same request may succeed soon. */
    public boolean isTemporary() {
        return this == TIMEOUT || status >= UNAVAILABLE.status;
    }

    /**
     * Returns whether the state machine rejected the push because it conflicts with stored groups or exceeds a limit on
     * them.
     */
    public boolean isFromStateMachine() {
        return switch (this) {
            case INCONSISTENT, NOT_ADDABLE, KEY_REUSED, STORE_LIMIT, RULE_LIMIT, GROUP_TOO_LARGE -> true;
            default -> false;
        };
    }
}
