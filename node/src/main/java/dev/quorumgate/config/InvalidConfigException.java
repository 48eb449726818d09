package dev.quorumgate.config;

import dev.quorumgate.common.text.ValidationErrors;

/** The configuration has mistakes. The message has a line for each of them. */
public final class InvalidConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidConfigException(ValidationErrors<Flag> problems) {
        super(String.join("\n", problems.all()));
    }
}
