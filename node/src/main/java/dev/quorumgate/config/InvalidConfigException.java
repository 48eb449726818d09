package dev.quorumgate.config;

import dev.quorumgate.common.text.ValidationErrors;

/** Thrown when the node configuration is invalid. The message has one line per error. */
public final class InvalidConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidConfigException(ValidationErrors<Flag> errors) {
        super(String.join("\n", errors.errors()));
    }
}
