package dev.quorumgate.metrics.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.metrics.format.BodyTooLargeException;
import dev.quorumgate.metrics.format.FamilyFormatter;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.parse.protobuf.ProtobufParserTest;
import dev.quorumgate.metrics.parse.text.ErrorHints;
import dev.quorumgate.proto.client.MetricType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xerial.snappy.SnappyFramedOutputStream;

/**
 * Tests decompression and format detection of push bodies. The expected behavior was measured on Pushgateway 1.11.2;
 * {@code docs/reference/differences.md} lists the exceptions.
 */
class PushBodyTest {
    private static final int BYTES_MAX = 100_000;
    private static final String TEXT = "m 1\n";
    private static final String PROTOBUF_TYPE =
            "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited";

    static Stream<String> protobufTypes() {
        return Stream.of(
                PROTOBUF_TYPE,
                "application/vnd.google.protobuf;encoding=delimited;proto=io.prometheus.client.MetricFamily",
                "Application/VND.Google.Protobuf; PROTO=io.prometheus.client.MetricFamily; Encoding=delimited",
                "application/vnd.google.protobuf; proto=\"io.prometheus.client.MetricFamily\"; encoding=\"delimited\"",
                "application/vnd.google.protobuf ; proto = io.prometheus.client.MetricFamily ;\tencoding= delimited",
                PROTOBUF_TYPE + "; charset=utf-8; escaping=\"a;\\\"b\"",
                PROTOBUF_TYPE + "; x=\"C:\\dir\"",
                PROTOBUF_TYPE + "; encoding=delimited",
                PROTOBUF_TYPE + ";",
                " " + PROTOBUF_TYPE + " ; ");
    }

    @ParameterizedTest(name = "Content-Type: {0}")
    @MethodSource("protobufTypes")
    void parsesProtobufWhenContentTypeHasAllParameters(String contentType) throws Exception {
        byte[] body = ProtobufParserTest.encodeDelimited(
                List.of(ProtobufParserTest.family("g", MetricType.GAUGE, ProtobufParserTest.gauge(1))));

        assertThat(FamilyFormatter.toLines(decode(body, "").parse(contentType, NameRules.LEGACY, size -> {})))
                .containsExactly("gauge g{} 1");
    }

    @Test
    void errorHintsAtUnknownEncodingOrIncompleteContentType() throws Exception {
        byte[] zstd = {0x28, (byte) 0xB5, 0x2F, (byte) 0xFD, 0x04};

        assertThatThrownBy(() -> decode(zstd, "zstd").parse("", NameRules.LEGACY, size -> {}))
                .hasMessageEndingWith("\n" + ErrorHints.UNKNOWN_ENCODING);
        assertThatThrownBy(() -> decode(zstd, "identity").parse("", NameRules.LEGACY, size -> {}))
                .hasMessageNotContaining("Content-Encoding");
        assertThatThrownBy(
                        () -> decode(zstd, "").parse("application/vnd.google.protobuf", NameRules.LEGACY, size -> {}))
                .hasMessageEndingWith("\n" + ErrorHints.PROTOBUF_CONTENT_TYPE);
    }

    static Stream<Arguments> textEncodings() {
        String text = "# TYPE m gauge\nm{a=\"é\"} 1\n";
        return Stream.of(
                arguments("a byte order mark", ("\uFEFF" + text).getBytes(StandardCharsets.UTF_8)),
                arguments("line ends of old Macs", text.replace('\n', '\r').getBytes(StandardCharsets.UTF_8)),
                arguments("UTF-16 of Windows", ("\uFEFF" + text).getBytes(StandardCharsets.UTF_16LE)),
                arguments("UTF-16, big-endian", ("\uFEFF" + text).getBytes(StandardCharsets.UTF_16BE)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("textEncodings")
    void parsesTextWithBomUtf16OrCarriageReturns(String name, byte[] body) throws Exception {
        assertThat(FamilyFormatter.toLines(decode(body, "").parse("text/plain", NameRules.LEGACY, size -> {})))
                .containsExactly("gauge m{a=\"é\"} 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void rejectsUtf16WithoutByteOrderMark(String charset) {
        byte[] body = "# TYPE m gauge\nm 1\n".getBytes(Charset.forName(charset));

        assertThatThrownBy(() -> decode(body, "").parse("", NameRules.LEGACY, size -> {}))
                .hasMessageStartingWith("the body looks like UTF-16 without a byte order mark");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void parsesOpenMetricsWithByteOrderMark(String charset) throws Exception {
        byte[] body = "\uFEFF# TYPE m counter\r\nm_total 1\r\n# EOF\r\n".getBytes(Charset.forName(charset));

        assertThat(FamilyFormatter.toLines(decode(body, "").parse("", NameRules.LEGACY, size -> {})))
                .containsExactly("counter m_total{} 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void errorOmitsByteOrderMark(String charset) {
        byte[] body = "\uFEFFa,b\r\n".getBytes(Charset.forName(charset));

        assertThatThrownBy(() -> decode(body, "").parse("", NameRules.LEGACY, size -> {}))
                .hasMessageContaining("line 1, column 2: a,b");
    }

    @Test
    void rejectsPartlyUtf16Text() {
        byte[] body = "\uFEFFm 1\n\uD800".getBytes(StandardCharsets.UTF_16LE);
        body[body.length - 2] = 0;
        body[body.length - 1] = (byte) 0xD8;

        assertThatThrownBy(() -> decode(body, "").parse("", NameRules.LEGACY, size -> {}))
                .hasMessageStartingWith("the body starts as UTF-16 and continues in another encoding");
    }

    static Stream<String> nonProtobufTypes() {
        return Stream.of(
                "",
                ";;;",
                "text/plain; version=0.0.4",
                "application/x-www-form-urlencoded",
                "application/openmetrics-text; version=1.0.0",
                "application/vnd.google.protobuf",
                "application/vnd.google.protobuf; encoding=delimited",
                PROTOBUF_TYPE.replace("encoding=delimited", "encoding=Delimited"),
                PROTOBUF_TYPE.replace("encoding=delimited", "encoding=text"),
                PROTOBUF_TYPE.replace("MetricFamily", "metricfamily"),
                PROTOBUF_TYPE + "; encoding=text",
                PROTOBUF_TYPE + "; x",
                PROTOBUF_TYPE + "; x=",
                PROTOBUF_TYPE + "; =x",
                PROTOBUF_TYPE + "; x=\"open",
                PROTOBUF_TYPE + " x",
                PROTOBUF_TYPE.replace("protobuf;", "protobuf/x;"),
                PROTOBUF_TYPE.replace("application/", "application/ "),
                "application" + PROTOBUF_TYPE);
    }

    @ParameterizedTest(name = "Content-Type: {0}")
    @MethodSource("nonProtobufTypes")
    void parsesNonProtobufContentTypesAsText(String contentType) throws Exception {
        assertThat(FamilyFormatter.toLines(decode(bytes(TEXT), "").parse(contentType, NameRules.LEGACY, size -> {})))
                .containsExactly("untyped m{} 1");
    }

    static Stream<Arguments> encodedBodies() throws IOException {
        byte[] text = bytes(TEXT);
        return Stream.of(
                arguments("nothing", "", text),
                arguments("what nobody knows", "zstd", text),
                arguments("a list", "gzip, gzip", text),
                arguments("identity", "identity", text),
                arguments("gzip", "gzip", gzip(text)),
                arguments("gzip in capitals", "GZip", gzip(text)),
                arguments(
                        "gzip of several members",
                        "gzip",
                        join(gzip(bytes("m")), gzip(bytes(" ")), gzip(bytes("")), gzip(bytes("1\n")))),
                arguments("gzip with all optional header fields", "gzip", withOptionalFields(gzip(text))),
                arguments("snappy", "snappy", snappy(text)),
                arguments("snappy of several streams", "Snappy", join(snappy(bytes("m ")), snappy(bytes("1\n")))),
                arguments(
                        "snappy that does not compress",
                        "snappy",
                        join(snappy(new byte[0]), hex("01 08 0000"), checksum(text), text)),
                arguments(
                        "snappy with chunks to skip",
                        "snappy",
                        join(snappy(text), hex("80 02 0000 FFFF"), hex("FE 00 0000"))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("encodedBodies")
    void decodesBodyByContentEncoding(String name, String encoding, byte[] body) throws Exception {
        PushBody decoded = decode(body, encoding);

        assertThat(FamilyFormatter.toLines(decoded.parse("", NameRules.LEGACY, size -> {})))
                .containsExactly("untyped m{} 1");
        assertThat(decoded.length()).isEqualTo(TEXT.length());
    }

    @Test
    void acceptsAnEmptySnappyBody() throws Exception {
        assertThat(decode(new byte[0], "snappy").parse("", NameRules.LEGACY, size -> {}))
                .isEmpty();
    }

    static Stream<Arguments> corruptBodies() throws IOException {
        byte[] gzip = gzip(bytes(TEXT));
        byte[] snappy = snappy(bytes(TEXT));
        return Stream.of(
                arguments("gzip: nothing", "gzip", new byte[0], "EOF"),
                arguments("gzip: plain text, short", "gzip", bytes(TEXT), "unexpected EOF"),
                arguments("gzip: plain text", "gzip", bytes(TEXT + TEXT + TEXT), "gzip: invalid header"),
                arguments("gzip: another method", "gzip", withByte(gzip, 2, 7), "gzip: invalid header"),
                arguments("gzip: half a header", "gzip", Arrays.copyOf(gzip, 9), "unexpected EOF"),
                arguments("gzip: a header without data", "gzip", Arrays.copyOf(gzip, 10), "unexpected EOF"),
                arguments("gzip: half the data", "gzip", Arrays.copyOf(gzip, 13), "unexpected EOF"),
                arguments("gzip: no trailer", "gzip", Arrays.copyOf(gzip, gzip.length - 8), "unexpected EOF"),
                arguments("gzip: half a trailer", "gzip", Arrays.copyOf(gzip, gzip.length - 1), "unexpected EOF"),
                arguments(
                        "gzip: another checksum", "gzip", withByte(gzip, gzip.length - 8, 0), "gzip: invalid checksum"),
                arguments("gzip: another length", "gzip", withByte(gzip, gzip.length - 1, 1), "gzip: invalid checksum"),
                arguments("gzip: more behind", "gzip", Arrays.copyOf(gzip, gzip.length + 10), "gzip: invalid header"),
                arguments("gzip: a little more behind", "gzip", Arrays.copyOf(gzip, gzip.length + 1), "unexpected EOF"),
                arguments(
                        "gzip: another checksum of the header",
                        "gzip",
                        withByte(withOptionalFields(gzip), 16, 1),
                        "gzip: invalid header"),
                arguments("gzip: no block type", "gzip", withByte(gzip, 10, 7), "flate: corrupt input before offset 1"),
                arguments("snappy: plain text", "snappy", bytes(TEXT + TEXT), "snappy: corrupt input"),
                arguments(
                        "snappy: half a chunk",
                        "snappy",
                        Arrays.copyOf(snappy, snappy.length - 1),
                        "snappy: corrupt input"),
                arguments("snappy: half a header", "snappy", Arrays.copyOf(snappy, 13), "snappy: corrupt input"),
                arguments("snappy: another checksum", "snappy", withByte(snappy, 14, 0), "snappy: corrupt input"),
                arguments("snappy: another identifier", "snappy", withByte(snappy, 5, 'n'), "snappy: corrupt input"),
                arguments(
                        "snappy: a chunk to know of",
                        "snappy",
                        join(snappy, hex("02 00 0000")),
                        "snappy: unsupported input"),
                arguments(
                        "snappy: a chunk too large",
                        "snappy",
                        join(snappy, hex("FE FFFF FF")),
                        "snappy: unsupported input"),
                arguments(
                        "snappy: a chunk without checksum",
                        "snappy",
                        join(snappy, hex("00 03 0000 000000")),
                        "snappy: corrupt input"),
                arguments(
                        "snappy: a block of gigabytes",
                        "snappy",
                        join(snappy, hex("00 0A 0000 00000000 FFFFFFFF0700")),
                        "snappy: corrupt input"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("corruptBodies")
    void rejectsCorruptCompressedBodies(String name, String encoding, byte[] body, String message) {
        assertThatThrownBy(() -> decode(body, encoding))
                .isInstanceOf(MalformedPushException.class)
                .message()
                .startsWith(message + "\n");
    }

    static Stream<Arguments> sizeLimitCases() throws IOException {
        byte[] atLimit = new byte[BYTES_MAX];
        byte[] overLimit = new byte[BYTES_MAX + 1];
        byte[] farOverLimit = new byte[50 * BYTES_MAX];
        return Stream.of(
                arguments("as it is, as large as it may be", "", atLimit, true),
                arguments("as it is, a byte more", "", overLimit, false),
                arguments("gzip, as large as it may be", "gzip", gzip(atLimit), true),
                arguments("gzip, a byte more", "gzip", gzip(overLimit), false),
                arguments("gzip, a bomb", "gzip", gzip(farOverLimit), false),
                arguments("gzip, a bomb of many members", "gzip", join(gzip(atLimit), gzip(atLimit)), false),
                arguments("gzip, members that hold nothing", "gzip", repeat(gzip(new byte[0]), BYTES_MAX), false),
                arguments("snappy, as large as it may be", "snappy", snappy(atLimit), true),
                arguments("snappy, a byte more", "snappy", snappy(overLimit), false),
                arguments("snappy, a bomb", "snappy", snappy(farOverLimit), false),
                arguments(
                        "snappy, chunks to skip",
                        "snappy",
                        join(snappy(atLimit), repeat(hex("80 00 0000"), BYTES_MAX)),
                        false));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("sizeLimitCases")
    void rejectsBodiesOverSizeLimit(String name, String encoding, byte[] body, boolean fits) throws Exception {
        if (fits) {
            assertThat(decode(body, encoding).length()).isEqualTo(BYTES_MAX);
        } else {
            assertThatThrownBy(() -> decode(body, encoding))
                    .isInstanceOf(BodyTooLargeException.class)
                    .hasMessage("the body is larger than the limit of 100000 bytes");
        }
    }

    @Test
    void reservesMemoryBeforeDecompressing() throws Exception {
        AtomicInteger reserved = new AtomicInteger();

        PushBody.decode(bytes(TEXT), TEXT.length(), "", BYTES_MAX, reserved::addAndGet);
        assertThat(reserved).hasValue(TEXT.length());

        byte[] bomb = gzip(new byte[BYTES_MAX]);
        assertThatThrownBy(() -> PushBody.decode(bomb, bomb.length, "gzip", BYTES_MAX, more -> {
                    throw new IllegalStateException("no memory");
                }))
                .hasMessage("no memory");
    }

    private static PushBody decode(byte[] body, String encoding) throws MalformedPushException, BodyTooLargeException {
        return PushBody.decode(body, body.length, encoding, BYTES_MAX, any -> {});
    }

    private static byte[] gzip(byte[] data) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(data);
        }
        return out.toByteArray();
    }

    /**
     * Returns the gzip member with all optional header fields: a two-byte extra field, an empty name, an empty comment
     * and a header checksum.
     */
    private static byte[] withOptionalFields(byte[] gzip) {
        byte[] header = join(Arrays.copyOf(gzip, 10), hex("0200 FFFF 00 00"));
        header[3] = 0x1E;
        CRC32 checksum = new CRC32();
        checksum.update(header);
        byte[] sum = {(byte) checksum.getValue(), (byte) (checksum.getValue() >> 8)};
        return join(header, sum, Arrays.copyOfRange(gzip, 10, gzip.length));
    }

    private static byte[] snappy(byte[] data) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (SnappyFramedOutputStream snappy = new SnappyFramedOutputStream(out)) {
            snappy.write(data);
        }
        return out.toByteArray();
    }

    private static byte[] checksum(byte[] data) {
        CRC32C checksum = new CRC32C();
        checksum.update(data);
        int masked = Integer.rotateRight((int) checksum.getValue(), 15) + 0xA282EAD8;
        return new byte[] {(byte) masked, (byte) (masked >> 8), (byte) (masked >> 16), (byte) (masked >> 24)};
    }

    private static byte[] withByte(byte[] bytes, int index, int value) {
        byte[] changed = bytes.clone();
        changed[index] = (byte) value;
        return changed;
    }

    private static byte[] repeat(byte[] bytes, int times) {
        byte[] repeated = new byte[bytes.length * times];
        for (int i = 0; i < times; i++) {
            System.arraycopy(bytes, 0, repeated, i * bytes.length, bytes.length);
        }
        return repeated;
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            joined.writeBytes(part);
        }
        return joined.toByteArray();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
