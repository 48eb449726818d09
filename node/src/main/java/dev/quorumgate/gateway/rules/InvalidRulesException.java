package dev.quorumgate.gateway.rules;

/** A rules document has mistakes. The message has one on each line, which begins with its line and column. */
public final class InvalidRulesException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidRulesException(String errors) {
        super(errors);
    }
}
