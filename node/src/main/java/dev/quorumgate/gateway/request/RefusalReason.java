package dev.quorumgate.gateway.request;

import dev.quorumgate.state.command.Outcome;

/** Why a request was refused. The admin port reports a push with the same status as HTTP does. */
public enum RefusalReason {
    // The node that received the request decides these.
    MALFORMED(400, "malformed"),
    UNSUPPORTED_TYPE(415, "malformed"),
    /** The push has more series or longer labels than the flags allow. */
    PUSH_LIMIT(400, "limit"),
    TOO_LARGE(413, "limit"),
    /** The body arrived too slowly. */
    TIMEOUT(408, "timeout"),
    FORBIDDEN(403, "forbidden"),
    NOT_FOUND(404, "malformed"),
    /** Another number of groups matches than a deletion expects. */
    UNEXPECTED_COUNT(409, "malformed"),

    // The state machine decides these.
    INCONSISTENT(400, "inconsistent"),
    NOT_ADDABLE(400, "inconsistent"),
    KEY_REUSED(422, "inconsistent"),
    STORE_LIMIT(400, "limit"),
    RULE_LIMIT(429, "limit"),
    GROUP_TOO_LARGE(413, "limit"),

    // The request may be right, but the node or the cluster cannot serve it now.
    UNAVAILABLE(503, "unavailable"),
    /** The request is late, and its client has gone. */
    ABANDONED(503, "abandoned"),
    NO_SPACE(507, "no_space"),
    OUTCOME_UNKNOWN(504, "unknown");

    private final int status;
    private final String label;

    RefusalReason(int status, String label) {
        this.status = status;
        this.label = label;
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

    /** The value of the label {@code reason} in the metric of refused pushes. */
    public String label() {
        return label;
    }

    /** Whether the same request may succeed soon. */
    public boolean isTemporary() {
        return this == TIMEOUT || status >= UNAVAILABLE.status;
    }

    /** Whether the push contradicts stored groups, or exceeds a limit on them. */
    public boolean isOfCluster() {
        return switch (this) {
            case INCONSISTENT, NOT_ADDABLE, KEY_REUSED, STORE_LIMIT, RULE_LIMIT, GROUP_TOO_LARGE -> true;
            default -> false;
        };
    }
}
