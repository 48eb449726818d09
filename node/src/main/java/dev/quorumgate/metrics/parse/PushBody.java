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
 * The body of a push: first decompressed, then parsed. The {@code PushService} hands its families to {@code PushCommands}.
 *
 * <p>As in the Pushgateway, no content type is refused: curl calls its text a form, and some clients name no type.
 */
public final class PushBody {
    private static final String PROTOBUF = "application/vnd.google.protobuf";

    private final byte[] bytes;
    private final int length;
    private final boolean isOfUnknownEncoding;

    private PushBody(byte[] bytes, int length, boolean isOfUnknownEncoding) {
        this.bytes = bytes;
        this.length = length;
        this.isOfUnknownEncoding = isOfUnknownEncoding;
    }

    /** A body that is not compressed. */
    public static PushBody of(byte[] bytes) {
        return new PushBody(bytes, bytes.length, false);
    }

    /**
     * Decompresses a body.
     *
     * @param length how many bytes of the array are the body
     * @param contentEncoding value of the header, empty if there is none; what is neither gzip nor snappy is taken as it is
     * @param bytesMax how large the body may be, before and after
     * @param memory is called before memory is used for the result, with the number of bytes, and may throw
     * @throws MalformedPushException if the body cannot be decompressed
     * @throws BodyTooLargeException if it is too large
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
                boolean isKnown = contentEncoding.isEmpty() || contentEncoding.equalsIgnoreCase("identity");
                return new PushBody(body, length, !isKnown);
            }
        }
        return new PushBody(decoded.array(), decoded.length(), false);
    }

    /** The decompressed body. */
    public InputStream stream() {
        return new ByteArrayInputStream(bytes, 0, length);
    }

    /** The size of the decompressed body. */
    public int length() {
        return length;
    }

    /**
     * Parses the metric families of the body: as protobuf if the type has all parameters for that, and otherwise as text. Text whose last
     * line is {@code # EOF} is OpenMetrics, unless it breaks the rules of that: the Pushgateway parses it as text 0.0.4.
     *
     * @param contentType value of the header, empty if there is none
     * @param memory is called before memory is used for the result, with the number of bytes, and may throw
     * @throws MalformedPushException at the first mistake
     */
    public List<PushedFamily> parse(String contentType, NameRules rules, LongConsumer memory)
            throws MalformedPushException {
        // The parameters of the usual type decide nothing.
        Optional<MediaType> type = contentType.startsWith("text/") ? Optional.empty() : MediaType.parse(contentType);
        try {
            return parse(type, rules, ParserMemory.forBody(length, memory));
        } catch (MalformedPushException e) {
            if (isOfUnknownEncoding) {
                throw e.with(ErrorHints.UNKNOWN_ENCODING);
            }
            throw type.filter(PushBody::isHalfProtobuf).isPresent() ? e.with(ErrorHints.HALF_PROTOBUF) : e;
        }
    }

    /** The same without a limit on memory. */
    public List<PushedFamily> parse(String contentType, NameRules rules) throws MalformedPushException {
        return parse(contentType, rules, bytes -> {});
    }

    private List<PushedFamily> parse(Optional<MediaType> type, NameRules rules, ParserMemory memory)
            throws MalformedPushException {
        if (type.filter(PushBody::isProtobuf).isPresent()) {
            return ProtobufParser.parse(bytes, length, memory);
        }
        UnicodeText text = text();
        if (!OpenMetricsParser.isTerminated(text.bytes(), text.length())) {
            return TextParser.parse(text.bytes(), text.length(), rules, memory);
        }
        try {
            return OpenMetricsParser.parse(text.bytes(), text.length(), rules, memory);
        } catch (MalformedPushException error) {
            try {
                return TextParser.parse(text.bytes(), text.length(), rules, memory);
            } catch (MalformedPushException asText) {
                throw type.filter(PushBody::isOpenMetrics).isPresent() ? error : asText;
            }
        }
    }

    /** UTF-16 is converted to a copy, which may be half as large again as the body. */
    private UnicodeText text() throws MalformedPushException {
        try {
            return UnicodeText.of(bytes, length).withLineFeeds();
        } catch (CharacterCodingException e) {
            throw new MalformedPushException(
                    "the body starts as UTF-16 and continues in another encoding",
                    "save it as UTF-8, for example with Out-File -Encoding utf8 in PowerShell");
        }
    }

    private static boolean isHalfProtobuf(MediaType type) {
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
