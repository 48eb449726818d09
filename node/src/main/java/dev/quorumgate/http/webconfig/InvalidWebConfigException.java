package dev.quorumgate.http.webconfig;

import java.io.IOException;
import java.util.List;

/** Thrown if the web configuration is invalid. The message has a line for each error, and no secrets. */
public final class InvalidWebConfigException extends IOException {
    private static final long serialVersionUID = 1L;

    InvalidWebConfigException(List<String> errors) {
        super(String.join("\n", errors));
    }
}
