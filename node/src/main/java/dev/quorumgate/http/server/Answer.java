package dev.quorumgate.http.server;

import dev.quorumgate.common.text.ControlCharacters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Writes small responses as the Pushgateway does. */
public final class Answer {
    public static final String PLAIN_TEXT = "text/plain; charset=utf-8";

    private Answer() {}

    /** Writes a response, or a part of one. */
    public interface Writing {
        void run() throws IOException;
    }

    /** For callbacks, which cannot throw {@link IOException}. */
    public static void unchecked(Writing writing) {
        try {
            writing.run();
        } catch (IOException e) {
            throw new UncheckedIOException("the client does not read the response", e);
        }
    }

    /** Sets the content type in exactly this spelling; the servlet API would change it. */
    public static void contentType(Exchange exchange, String type) {
        exchange.setHeader("Content-Type", type);
    }

    /** Responds with a text, to which no line feed is added. */
    public static void text(Exchange exchange, int status, String text) throws IOException {
        contentType(exchange, PLAIN_TEXT);
        exchange.respond(status, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Responds with an error as Go's {@code http.Error} does: the text and a line feed. */
    public static void error(Exchange exchange, int status, String text) throws IOException {
        exchange.setHeader("X-Content-Type-Options", "nosniff");
        text(exchange, status, ControlCharacters.escape(text) + "\n");
    }
}
