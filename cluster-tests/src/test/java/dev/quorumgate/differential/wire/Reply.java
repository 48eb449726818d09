package dev.quorumgate.differential.wire;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.zip.GZIPInputStream;

/**
 * A raw HTTP response.
 *
 * @param status the HTTP status, or 0 if the connection closed without a response
 * @param headers the first value of each header, by lower-case name
 */
public record Reply(int status, Map<String, String> headers, ByteString body) {
    static final Reply NONE = new Reply(0, Map.of(), ByteString.EMPTY);

    public Reply {
        headers = Map.copyOf(headers);
    }

    public String header(String name) {
        return headers.getOrDefault(name.toLowerCase(Locale.ROOT), "");
    }

    /** Returns the decompressed body, with one character per byte. */
    public String text() {
        return decompressedBody().toString(StandardCharsets.ISO_8859_1);
    }

    public ByteString decompressedBody() {
        if (!header("Content-Encoding").equals("gzip")) {
            return body;
        }
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(body.toByteArray()))) {
            return ByteString.readFrom(in);
        } catch (IOException e) {
            return ByteString.copyFromUtf8("(a body that is no gzip: " + e + ")");
        }
    }

    public boolean isRedirect() {
        return status == 301 || status == 302 || status == 307 || status == 308;
    }

    @Override
    public String toString() {
        if (status == 0) {
            return "no answer";
        }
        String type = header("Content-Type");
        String location = header("Location");
        return status + (type.isEmpty() ? "" : " " + type) + (location.isEmpty() ? "" : " → " + location) + " '"
                + ByteEscaper.escape(text()) + "'";
    }
}
