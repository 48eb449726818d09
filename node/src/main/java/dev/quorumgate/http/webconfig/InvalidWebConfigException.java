package dev.quorumgate.http.webconfig;

import java.io.IOException;
import java.util.List;

/** An unusable web configuration, with all mistakes, one per line. */
public final class InvalidWebConfigException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient List<String> problems;

    InvalidWebConfigException(List<String> problems) {
        super(String.join("\n", problems));
        this.problems = List.copyOf(problems);
    }

    /** The mistakes with file, line and column, without secrets. */
    public List<String> problems() {
        return problems;
    }
}
