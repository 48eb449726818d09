package dev.quorumgate.http.webconfig;

import java.io.IOException;
import java.util.List;

/** Thrown if the web configuration is invalid. The message lists all errors, one per line. */
public final class InvalidWebConfigException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient List<String> errors;

    InvalidWebConfigException(List<String> errors) {
        super(String.join("\n", errors));
        this.errors = List.copyOf(errors);
    }

    /** Returns the error messages, each with its file, line and column. The messages contain no secrets. */
    public List<String> errors() {
        return errors;
    }
}
