package dev.quorumgate.metrics.parse;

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
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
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
        // Fast path: the parameters of text types do not affect parsing.
        Optional<MediaType> type = contentType.startsWith("text/") ? Optional.empty() : MediaType.parse(contentType);
        try {
            return parse(type, rules, ParserMemory.forBody(length, memory));
        } catch (MalformedPushException e) {
            if (hasUnknownEncoding) {
                throw e.withDetail(ErrorHints.UNKNOWN_ENCODING);
            }
            throw type.filter(PushBody::lacksProtobufParameters).isPresent()
                    ? e.withDetail(ErrorHints.PROTOBUF_CONTENT_TYPE)
                    : e;
        }
    }

    /** Parses the body into metric families without a memory limit. */
    public List<PushedFamily> parse(String contentType, NameRules rules) throws MalformedPushException {
        return parse(contentType, rules, bytes -> {});
    }

    private List<PushedFamily> parse(Optional<MediaType> type, NameRules rules, ParserMemory memory)
            throws MalformedPushException {
        if (type.filter(PushBody::isProtobuf).isPresent()) {
            return ProtobufParser.parse(bytes, length, memory);
        }
        UnicodeText text = toUtf8();
        if (!OpenMetricsParser.endsWithEofMarker(text.bytes(), text.length())) {
            return TextParser.parse(text.bytes(), text.length(), rules, memory);
        }
        try {
            return OpenMetricsParser.parse(text.bytes(), text.length(), rules, memory);
        } catch (MalformedPushException openMetricsError) {
            try {
                return TextParser.parse(text.bytes(), text.length(), rules, memory);
            } catch (MalformedPushException textError) {
                throw type.filter(PushBody::isOpenMetrics).isPresent() ? openMetricsError : textError;
            }
        }
    }

    /** Returns the body as UTF-8. A UTF-16 body is converted to a copy, which may be up to 50% larger. */
    private UnicodeText toUtf8() throws MalformedPushException {
        try {
            return UnicodeText.of(bytes, length).convertMacLineEndings();
        } catch (CharacterCodingException e) {
            throw new MalformedPushException(
                    "the body starts as UTF-16 and continues in another encoding",
                    "save it as UTF-8, for example with Out-File -Encoding utf8 in PowerShell");
        }
    }

    private static boolean lacksProtobufParameters(MediaType type) {
        return type.name().equals(PROTOBUF) && !isProtobuf(type);
    }

    private static boolean isProtobuf(MediaType type) {
        return type.name().equals(PROTOBUF)
                && "delimited".equals(type.parameters().get("encoding"))
                && "io.prometheus.client.MetricFamily".equals(type.parameters().get("proto"));
    }

    private static boolean isOpenMetrics(MediaType type) {
        return type.name().equals("application/openmetrics-text");
    }
}
