package dev.quorumgate.metrics.parse;

import com.google.common.base.CharMatcher;
import com.google.common.net.MediaType;
import dev.quorumgate.common.text.UnicodeText;
import dev.quorumgate.metrics.format.BodyTooLargeException;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.openmetrics.OpenMetricsParser;
import dev.quorumgate.metrics.parse.protobuf.ProtobufParser;
import dev.quorumgate.metrics.parse.text.ErrorHints;
import dev.quorumgate.metrics.parse.text.TextParser;
import dev.quorumgate.metrics.parse.text.TextScanner;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

/**
 * The decompressed body of a push, which detects its format and parses itself into metric families. {@code PushService}
 * passes the families to {@code PushCommands}.
 *
 * <p>As in the Pushgateway, every content type is accepted, because curl labels text as form data and some clients send
 * no type.
 */
public final class PushBody {
    private static final String PROTOBUF = "application/vnd.google.protobuf";

    /** The type as the Go and Java clients send it. Parsing it would cost 4 µs, as much as a body of ten families. */
    private static final String USUAL_PROTOBUF =
            PROTOBUF + "; proto=io.prometheus.client.MetricFamily; encoding=delimited";

    /** A longer type is not parsed, because its parameters would take up to 40 times their size. */
    private static final int CONTENT_TYPE_LENGTH_MAX = 4096;

    private static final String OPENMETRICS = "application/openmetrics-text";
    private static final String UTF8_HINT = "save it as UTF-8, for example with Out-File -Encoding utf8 in PowerShell";

    private final byte[] bytes;
    private final int length;
    private final boolean hasUnknownEncoding;

    private PushBody(byte[] bytes, int length, boolean hasUnknownEncoding) {
        this.bytes = bytes;
        this.length = length;
        this.hasUnknownEncoding = hasUnknownEncoding;
    }

    /** Wraps an uncompressed body. */
    public static PushBody of(byte[] bytes) {
        return new PushBody(bytes, bytes.length, false);
    }

    /**
     * Decompresses a request body according to its {@code Content-Encoding}.
     *
     * @param length the number of valid bytes in {@code body}
     * @param contentEncoding the header value, or empty if absent; anything but gzip and snappy is treated as
     *     uncompressed
     * @param bytesMax the maximum body size, both before and after decompression
     * @param memory called with a byte count before that memory is used for the result; may throw to reject the push
     * @throws MalformedPushException if the body cannot be decompressed
     * @throws BodyTooLargeException if the body exceeds {@code bytesMax}
     */
    public static PushBody decode(byte[] body, int length, String contentEncoding, int bytesMax, IntConsumer memory)
            throws MalformedPushException, BodyTooLargeException {
        if (length > bytesMax) {
            throw new BodyTooLargeException(bytesMax);
        }
        DecodedBytes decoded = new DecodedBytes(bytesMax, memory);
        switch (contentEncoding.toLowerCase(Locale.ROOT)) {
            case "gzip" -> GzipDecoder.decode(ByteBuffer.wrap(body, 0, length), decoded);
            case "snappy" -> SnappyDecoder.decode(ByteBuffer.wrap(body, 0, length), decoded);
            default -> {
                memory.accept(length);
                boolean isIdentity = contentEncoding.isEmpty() || contentEncoding.equalsIgnoreCase("identity");
                return new PushBody(body, length, !isIdentity);
            }
        }
        return new PushBody(decoded.array(), decoded.length(), false);
    }

    /** Returns a stream over the decompressed body. */
    public InputStream stream() {
        return new ByteArrayInputStream(bytes, 0, length);
    }

    /** Returns the decompressed size in bytes. */
    public int length() {
        return length;
    }

    /**
     * Parses the body into metric families. The body is protobuf if the content type says so with all required
     * parameters, and text otherwise. Text that ends in {@code # EOF} is parsed as OpenMetrics. Invalid OpenMetrics
     * falls back to text format 0.0.4, which is how the Pushgateway parses it.
     *
     * @param contentType the {@code Content-Type} value, or empty if absent
     * @param memory called with a byte count before that memory is used for the result; may throw to reject the push
     * @throws MalformedPushException at the first error
     */
    public List<PushedFamily> parse(String contentType, NameRules rules, LongConsumer memory)
            throws MalformedPushException {
        String type = contentType.toLowerCase(Locale.ROOT).strip();
        boolean namesProtobuf = type.startsWith(PROTOBUF);
        boolean isProtobuf = contentType.equals(USUAL_PROTOBUF) || (namesProtobuf && isDelimitedProtobuf(contentType));
        try {
            ParserMemory parserMemory = ParserMemory.forBody(length, memory);
            return isProtobuf
                    ? ProtobufParser.parse(bytes, length, parserMemory)
                    : toUtf8().parseText(type.startsWith(OPENMETRICS), rules, parserMemory);
        } catch (MalformedPushException e) {
            if (hasUnknownEncoding) {
                throw e.withDetail(ErrorHints.UNKNOWN_ENCODING);
            }
            throw namesProtobuf && !isProtobuf ? e.withDetail(ErrorHints.PROTOBUF_CONTENT_TYPE) : e;
        }
    }

    private List<PushedFamily> parseText(boolean claimsOpenMetrics, NameRules rules, ParserMemory memory)
            throws MalformedPushException {
        convertMacLineEndings();
        if (!OpenMetricsParser.endsWithEofMarker(bytes, length)) {
            return TextParser.parse(bytes, length, rules, memory);
        }
        try {
            return OpenMetricsParser.parse(bytes, length, rules, memory);
        } catch (MalformedPushException openMetricsError) {
            try {
                return TextParser.parse(bytes, length, rules, memory);
            } catch (MalformedPushException textError) {
                throw claimsOpenMetrics ? openMetricsError : textError;
            }
        }
    }

    /**
     * Converts a UTF-16 body to a copy in UTF-8, which may be up to 50% larger. Any other body is not decoded here,
     * because the parsers read UTF-8 in place, and report invalid bytes with their line.
     */
    private PushBody toUtf8() throws MalformedPushException {
        // The bytes FE and FF form the byte order mark of UTF-16, and never occur in UTF-8.
        if (length < 2 || ((bytes[0] & bytes[1] & 0xFE) != 0xFE && bytes[0] != 0 && bytes[1] != 0)) {
            int start = TextScanner.bomLength(bytes, 0, length); // error messages must not quote the mark
            return start == 0 ? this : of(Arrays.copyOfRange(bytes, start, length));
        }
        try {
            return of(UnicodeText.decode(Arrays.copyOf(bytes, length)).getBytes(StandardCharsets.UTF_8));
        } catch (CharacterCodingException e) {
            throw new MalformedPushException("the body starts as UTF-16 and continues in another encoding", UTF8_HINT);
        } catch (IOException e) {
            throw new MalformedPushException("the body looks like UTF-16 without a byte order mark", UTF8_HINT);
        }
    }

    /** Replaces carriage returns in place if the body has no line feed, as in files from old Mac programs. */
    private void convertMacLineEndings() {
        for (int i = 0; i < length; i++) {
            if (bytes[i] == '\n') {
                return;
            }
        }
        for (int i = 0; i < length; i++) {
            bytes[i] = bytes[i] == '\r' ? (byte) '\n' : bytes[i];
        }
    }

    /** As in the Pushgateway, a trailing semicolon is allowed, and any other syntax error makes the body text. */
    private static boolean isDelimitedProtobuf(String contentType) {
        if (contentType.length() > CONTENT_TYPE_LENGTH_MAX) {
            return false;
        }
        try {
            MediaType type = MediaType.parse(CharMatcher.anyOf("; \t").trimFrom(contentType));
            return PROTOBUF.equals(type.type() + "/" + type.subtype())
                    && hasParameter(type, "encoding", "delimited")
                    && hasParameter(type, "proto", "io.prometheus.client.MetricFamily");
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean hasParameter(MediaType type, String name, String value) {
        return Set.copyOf(type.parameters().get(name)).equals(Set.of(value));
    }
}
