package dev.quorumgate.gateway.rules;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Thrown when new rules omit a protection. The message has a line for each omission. Its first line names no group,
 * because a node that waits for its rules file shows that line at {@code /-/ready}.
 */
public final class OmissionException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient List<Omission> omissions;

    public OmissionException(List<Omission> omissions) {
        super(omissions.stream()
                .map(omission -> "\n  " + omission.describe())
                .collect(Collectors.joining("", "the new rules omit a protection of the stored rules", "")));
        this.omissions = omissions;
    }

    public List<RulesError> toErrors() {
        return omissions.stream()
                .map(omission -> new RulesError(omission.file(), omission.describe()))
                .toList();
    }
}
