package dev.quorumgate.differential.wire;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.xerial.snappy.SnappyFramedInputStream;

/**
 * A raw HTTP request, which is sent without validation or normalization.
 *
 * @param target the target in the request line, with one character per byte
 * @param headers the header lines without line endings, excluding connection headers and {@code Content-Length}
 */
public record Request(String method, String target, List<String> headers, ByteString body) {
    private static final int PRINTED_BODY_MAX = 2000;

    /**
     * Matches the delimited protobuf content type. The gateways parse bodies with any other protobuf content type as
     * text.
     */
    private static final Pattern PROTOBUF = Pattern.compile("\\s*(?i:application/vnd\\.google\\.protobuf)\\s*;"
            + "(?=.*(?i:proto)=\"?io\\.prometheus\\.client\\.MetricFamily\"?\\s*(;|$))"
            + "(?=.*(?i:encoding)=\"?delimited\"?\\s*(;|$)).*");

    public Request {
        headers = List.copyOf(headers);
    }

    /** Creates a request without a body. */
    public static Request of(String method, String target, String... headers) {
        return new Request(method, target, List.of(headers), ByteString.EMPTY);
    }

    public static Request put(String target, String body, String... headers) {
        return new Request("PUT", target, List.of(headers), ByteString.copyFromUtf8(body));
    }

    public static Request post(String target, String body, String... headers) {
        return new Request("POST", target, List.of(headers), ByteString.copyFromUtf8(body));
    }

    public static Request delete(String target) {
        return of("DELETE", target);
    }

    public Request withBody(ByteString newBody) {
        return new Request(method, target, headers, newBody);
    }

    /** Returns whether the request is a push or a deletion. */
    public boolean isWrite() {
        return isPush() || method.equals("DELETE");
    }

    public boolean isPush() {
        return method.equals("PUT") || method.equals("POST");
    }

    /** Returns whether the content type selects the protobuf parser. */
    public boolean isProtobuf() {
        return header("Content-Type").filter(PROTOBUF.asMatchPredicate()).isPresent();
    }

    /** Returns as much of the body as can be decompressed, with one character per byte. */
    public String bodyText() {
        return decompressedBody().toString(StandardCharsets.ISO_8859_1);
    }

    /** Returns as much of the body as can be decompressed. */
    ByteString decompressedBody() {
        String encoding = header("Content-Encoding").orElse("").toLowerCase(Locale.ROOT);
        ByteString.Output decompressed = ByteString.newOutput();
        try (InputStream in = switch (encoding) {
            case "gzip" -> new GZIPInputStream(body.newInput());
            case "snappy" -> new SnappyFramedInputStream(body.newInput());
            default -> body.newInput();
        }) {
            in.transferTo(decompressed);
        } catch (IOException e) {
            // The body is truncated or corrupt. Keep the bytes read so far, as the Pushgateway does.
        }
        return decompressed.toByteString();
    }

    public Optional<String> header(String name) {
        String prefix = name.toLowerCase(Locale.ROOT) + ":";
        return headers.stream()
                .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(prefix))
                .map(line -> line.substring(prefix.length()).strip())
                .findFirst();
    }

    /** Serializes the request as HTTP/1.1. */
    byte[] toBytes(String host) {
        StringBuilder head = new StringBuilder();
        head.append(method)
                .append(' ')
                .append(target)
                .append(" HTTP/1.1\r\nHost: ")
                .append(host)
                .append("\r\n");
        headers.forEach(line -> head.append(line).append("\r\n"));
        if (!body.isEmpty() || isWrite()) {
            head.append("Content-Length: ").append(body.size()).append("\r\n");
        }
        ByteString headBytes = ByteString.copyFrom(head.append("\r\n").toString(), StandardCharsets.ISO_8859_1);
        return headBytes.concat(body).toByteArray();
    }

    /** Describes the request on one line, with unprintable bytes escaped and a long body truncated. */
    @Override
    public String toString() {
        String text = ByteEscaper.escape(body);
        String printedBody = text.length() > PRINTED_BODY_MAX
                ? text.substring(0, PRINTED_BODY_MAX) + "… (" + body.size() + " bytes)"
                : text;
        return method + " " + ByteEscaper.escape(target) + (headers.isEmpty() ? "" : " " + headers)
                + (body.isEmpty() ? "" : " '" + printedBody + "'");
    }
}
