package dev.quorumgate.clustertests.harness.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * A node's response to a {@link ProxiedRequest}.
 *
 * @param body the body decoded as ISO-8859-1, with one character per byte
 */
record ProxiedResponse(int status, Map<String, String> headers, String body) {
    /** Connection-specific headers, which are not forwarded. */
    private static final Set<String> OMITTED_HEADERS =
            Set.of("connection", "content-length", "transfer-encoding", "date");

    /**
     * Parses a raw HTTP response.
     *
     * @throws IOException if the response is missing or truncated because the node exited
     */
    static ProxiedResponse parse(byte[] bytes) throws IOException {
        String text = new String(bytes, ISO_8859_1);
        int end = text.indexOf("\r\n\r\n");
        if (!text.startsWith("HTTP/1.") || end < 0) {
            throw new IOException("not an answer: '" + text + "'");
        }
        String[] lines = text.substring(0, end).split("\r\n", -1);
        Map<String, String> headers = new LinkedHashMap<>();
        for (String line : lines) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                headers.put(line.substring(0, colon), line.substring(colon + 1).strip());
            }
        }
        String body = text.substring(end + 4);
        String length = headers.getOrDefault("Content-Length", String.valueOf(body.length()));
        if (!length.equals(String.valueOf(body.length()))) {
            throw new IOException("the answer ends after " + body.length() + " bytes of " + length);
        }
        return new ProxiedResponse(Integer.parseInt(lines[0].split(" ", 3)[1]), headers, body);
    }

    void sendTo(HttpExchange exchange) throws IOException {
        headers.forEach((name, value) -> {
            if (!OMITTED_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                exchange.getResponseHeaders().set(name, value);
            }
        });
        byte[] bytes = body.getBytes(ISO_8859_1);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
    }
}
