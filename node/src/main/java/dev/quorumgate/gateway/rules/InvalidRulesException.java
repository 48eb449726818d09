package dev.quorumgate.gateway.rules;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Thrown when a rules document is invalid. The message lists one error per line, each prefixed with its line and
 * column, and with its file if the document has several.
 */
public sealed class InvalidRulesException extends Exception permits RulesTooLargeException {
    private static final long serialVersionUID = 1L;

    private final transient List<RulesError> errors;

    InvalidRulesException(String error) {
        this(List.of(new RulesError("", error)));
    }

    InvalidRulesException(List<RulesError> errors) {
        super(errors.stream().map(RulesError::text).collect(Collectors.joining("\n")));
        this.errors = errors;
    }

    public List<RulesError> errors() {
        return errors;
    }
}
