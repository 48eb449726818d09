package dev.quorumgate.http;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** A raw HTTP response, as received by a test client. */
public final class Reply {
    private final String statusLine;
    private final List<Header> headers;
    private final byte[] body;

    /** An HTTP response header. */
    public record Header(String name, String value) {}

    Reply(String statusLine, List<Header> headers, byte[] body) {
        this.statusLine = statusLine;
        this.headers = List.copyOf(headers);
        this.body = body;
    }

    public String statusLine() {
        return statusLine;
    }

    /** Returns the headers in the order received, including duplicates. */
    public List<Header> headers() {
        return headers;
    }

    /** Returns the body with chunked transfer encoding removed, but not decompressed. */
    public byte[] body() {
        return body;
    }

    public int status() {
        return Integer.parseInt(statusLine.split(" ", -1)[1]);
    }

    /**
     * Returns the value of a header, or an empty string if the header is absent. Fails the test if the header is
     * repeated.
     */
    public String header(String name) {
        List<String> values = headers.stream()
                .filter(header -> header.name().equalsIgnoreCase(name))
                .map(Header::value)
                .toList();
        if (values.size() > 1) {
            throw new AssertionError(name + " is there more than once: " + values);
        }
        return values.isEmpty() ? "" : values.get(0);
    }

    public boolean hasHeader(String name) {
        return headers.stream().anyMatch(header -> header.name().equalsIgnoreCase(name));
    }

    public String text() {
        return new String(body, StandardCharsets.UTF_8);
    }

    /** Returns the body as a string, without the trailing newline of an error response. */
    public String errorMessage() {
        return text().replaceFirst("\n$", "");
    }

    @Override
    public String toString() {
        StringBuilder builder = new StringBuilder(statusLine);
        headers.forEach(header ->
                builder.append('\n').append(header.name()).append(": ").append(header.value()));
        return builder.append("\n\n").append(text()).toString();
    }
}
