package dev.quorumgate.state.command;

import dev.quorumgate.common.text.Reason;

/**
 * Thrown if a push exceeds one of the receiving node's limits. The message names the actual size, the limit and its
 * flag.
 */
public final class LimitExceededException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Reason reason;

    LimitExceededException(Reason reason) {
        super(reason.text());
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
