package dev.quorumgate.metrics.parse;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.quorumgate.metrics.format.BodyTooLargeException;
import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.openmetrics.OpenMetricsParser;
import dev.quorumgate.metrics.parse.protobuf.ProtobufParser;
import dev.quorumgate.metrics.parse.text.TextParser;
import dev.quorumgate.metrics.write.ProtobufEncoder;
import dev.quorumgate.metrics.write.TextDialect;
import dev.quorumgate.metrics.write.TextEncoder;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Command;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.xerial.snappy.SnappyFramedInputStream;

/**
 * Goal: every push body is either rejected with a short message, or yields metric families that scrapers can read.
 *
 * <p>Method: coverage-guided fuzzing with {@code JAZZER_FUZZ=1}. Otherwise, replays only the seeds and past failures in
 * {@code BodiesFuzzTestInputs}.
 */
class BodiesFuzzTest {
    private static final int BYTES_MAX = 1 << 20;

    /**
     * The maximum error message length. The first line quotes up to 200 characters of the body once or twice, and the
     * details quote 120 more.
     */
    private static final int MESSAGE_LENGTH_MAX = 1000;

    @FuzzTest(maxDuration = "5m")
    void text(byte[] body) {
        assertRejectedOrRoundTrips(
                body, (bytes, length, names) -> TextParser.parse(bytes, length, names, ParserMemory.UNCOUNTED));
    }

    @FuzzTest(maxDuration = "5m")
    void openMetrics(byte[] body) {
        assertRejectedOrRoundTrips(
                body, (bytes, length, names) -> OpenMetricsParser.parse(bytes, length, names, ParserMemory.UNCOUNTED));
    }

    @FuzzTest(maxDuration = "5m")
    void protobuf(byte[] body) {
        // Protobuf always has UTF-8 names.
        assertRejectedOrRoundTrips(
                body,
                (bytes, length, rules) -> rules == NameRules.UTF8
                        ? ProtobufParser.parse(bytes, length, ParserMemory.UNCOUNTED)
                        : List.of());
    }

    @FuzzTest(maxDuration = "5m")
    void gzip(byte[] body) throws IOException {
        try {
            PushBody decoded = PushBody.decode(body, body.length, "gzip", BYTES_MAX, any -> {});
            assertThat(decoded.length())
                    .isEqualTo(new GZIPInputStream(new ByteArrayInputStream(body)).readAllBytes().length);
        } catch (MalformedPushException | BodyTooLargeException e) {
            assertShortMessage(e);
        }
    }

    @FuzzTest(maxDuration = "5m")
    void snappy(byte[] body) throws IOException {
        try {
            PushBody decoded = PushBody.decode(body, body.length, "snappy", BYTES_MAX, any -> {});
            if (body.length > 0) {
                assertThat(decoded.length())
                        .isEqualTo(new SnappyFramedInputStream(new ByteArrayInputStream(body)).readAllBytes().length);
            }
        } catch (MalformedPushException | BodyTooLargeException e) {
            assertShortMessage(e);
        }
    }

    private interface Parser {
        List<PushedFamily> parse(byte[] body, int length, NameRules rules) throws MalformedPushException;
    }

    private static void assertRejectedOrRoundTrips(byte[] body, Parser parser) {
        for (NameRules rules : NameRules.values()) {
            try {
                assertRoundTrips(parser.parse(body, body.length, rules), rules);
            } catch (MalformedPushException e) {
                assertShortMessage(e);
            }
        }
    }

    /**
     * Asserts that stored families are unchanged after they are exposed as protobuf and pushed again. The text format
     * must be stable from the second round trip on.
     */
    private static void assertRoundTrips(List<PushedFamily> pushed, NameRules rules) {
        List<MetricFamily> stored = toStoredFamilies(pushed);
        byte[] protobuf = encodeProtobuf(stored);
        assertThat(toStoredFamilies(parseOrFail(
                        protobuf,
                        rules,
                        (bytes, length, unused) -> ProtobufParser.parse(bytes, length, ParserMemory.UNCOUNTED))))
                .isEqualTo(stored);
        if (rules == NameRules.LEGACY) {
            byte[] text = encodeText(stored);
            byte[] reencoded = encodeText(toStoredFamilies(parseOrFail(
                    text,
                    rules,
                    (bytes, length, names) -> TextParser.parse(bytes, length, names, ParserMemory.UNCOUNTED))));
            assertThat(encodeText(toStoredFamilies(parseOrFail(
                            reencoded,
                            rules,
                            (bytes, length, names) -> TextParser.parse(bytes, length, names, ParserMemory.UNCOUNTED)))))
                    .isEqualTo(reencoded);
        }
    }

    /** Returns the families as a group would store them, or an empty list if the push is inconsistent. */
    private static List<MetricFamily> toStoredFamilies(List<PushedFamily> pushed) {
        Command command = TestPushes.put(
                TestPushes.key("a", "instance", "b"),
                pushed.stream().filter(family -> !family.metrics().isEmpty()).toArray(PushedFamily[]::new));
        return command instanceof Command.Push push ? push.families() : List.of();
    }

    private static List<PushedFamily> parseOrFail(byte[] body, NameRules rules, Parser parser) {
        try {
            return parser.parse(body, body.length, rules);
        } catch (MalformedPushException e) {
            throw new AssertionError("what was accepted cannot be read again", e);
        }
    }

    private static byte[] encodeText(List<MetricFamily> families) {
        ByteBuilder out = new ByteBuilder(1024);
        for (MetricFamily family : families) {
            TextDialect.PROMETHEUS.appendHeader(
                    out,
                    family.name(),
                    family.metadata().help(),
                    family.metadata().unit(),
                    family.type());
            new TextEncoder(out, family.name(), TextDialect.PROMETHEUS).append(family);
        }
        return out.toByteArray();
    }

    private static byte[] encodeProtobuf(List<MetricFamily> families) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (MetricFamily family : families) {
            ByteBuilder header = new ByteBuilder(128);
            ProtobufEncoder.appendHeader(
                    header,
                    family.name(),
                    family.metadata().help(),
                    family.metadata().unit(),
                    family.type(),
                    family.metrics().length);
            out.writeBytes(header.toByteArray());
            out.writeBytes(family.metrics());
        }
        return out.toByteArray();
    }

    private static void assertShortMessage(Exception refusal) {
        assertThat(refusal.getMessage()).isNotEmpty().hasSizeLessThan(MESSAGE_LENGTH_MAX);
    }
}
