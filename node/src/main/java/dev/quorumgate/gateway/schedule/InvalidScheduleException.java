package dev.quorumgate.gateway.schedule;

import dev.quorumgate.common.text.Reason;

/** Thrown if the text of a schedule is invalid. The message is for the user. */
public final class InvalidScheduleException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final transient Reason reason;

    public InvalidScheduleException(Reason reason) {
        super(reason.text());
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
