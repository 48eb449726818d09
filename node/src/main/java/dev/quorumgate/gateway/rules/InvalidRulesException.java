package dev.quorumgate.gateway.rules;

/**
 * Thrown when a rules document is invalid. The message lists one error per line, each prefixed with its line and
 * column, and with its file if the document has several.
 */
public sealed class InvalidRulesException extends Exception permits RulesTooLargeException {
    private static final long serialVersionUID = 1L;

    InvalidRulesException(String errors) {
        super(errors);
    }
}
