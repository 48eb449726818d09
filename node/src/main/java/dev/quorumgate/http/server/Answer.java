package dev.quorumgate.http.server;

import dev.quorumgate.text.ControlCharacters;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.ee10.servlet.ServletContextResponse;
import org.eclipse.jetty.http.HttpHeader;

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

    /** Responds with a status and no body. */
    public static void empty(HttpServletResponse response, int status) {
        response.setStatus(status);
        response.setContentType(null);
        response.setContentLength(0);
    }

    /** Sets the content type in exactly this spelling; the servlet API would change it. */
    public static void contentType(HttpServletResponse response, String type) {
        ServletContextResponse.getServletContextResponse(response)
                .getWrapped()
                .getHeaders()
                .put(HttpHeader.CONTENT_TYPE, type);
    }

    /** Responds with a text, to which no line feed is added. */
    public static void text(HttpServletResponse response, int status, String text) throws IOException {
        contentType(response, PLAIN_TEXT);
        body(response, status, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Responds with a complete body, which the web server then sends without a thread that waits. */
    public static void body(HttpServletResponse response, int status, byte[] body) throws IOException {
        response.setStatus(status);
        // What fits into the buffer is sent later, and the web server sets the length.
        response.setBufferSize(body.length + 1);
        response.getOutputStream().write(body);
    }

    /** Responds with an error as Go's {@code http.Error} does: the text and a line feed. */
    public static void error(HttpServletResponse response, int status, String text) throws IOException {
        response.setHeader("X-Content-Type-Options", "nosniff");
        text(response, status, ControlCharacters.escape(text) + "\n");
    }
}
