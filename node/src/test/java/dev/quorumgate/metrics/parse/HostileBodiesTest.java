package dev.quorumgate.metrics.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.metrics.format.FamilyFormatter;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.protobuf.NativeHistogramTest;
import dev.quorumgate.metrics.parse.protobuf.ProtobufParser;
import dev.quorumgate.metrics.parse.protobuf.ProtobufParserTest;
import dev.quorumgate.metrics.parse.text.TextParser;
import dev.quorumgate.proto.client.MetricType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: no push body crashes or stalls a parser.
 *
 * <p>Method: randomly mutated bodies must either parse or throw {@link MalformedPushException}. Bodies that would take
 * a naive parser quadratic time must be processed within seconds.
 */
@Tag("slow")
class HostileBodiesTest {
    private static final String TEXT = """
            # HELP h Durations \\\\ of \\n things.
            # TYPE h histogram
            h_bucket{a="b",le="0.5"} 1
            h_bucket{a="b",le="+Inf"} 2
            h_sum{a="b"} 1.5
            h_count{a="b"} 2
            # TYPE s summary
            s{quantile="0.5"} 1e3
            s_count 3
            # TYPE "g" gauge
            {"g",a="\\"é\\n"} NaN
            m { a = "b" , c="d", } 12345.678
            m 2 1234567890
            """;

    private static final byte[] PROTOBUF = ProtobufParserTest.encodeDelimited(List.of(
            ProtobufParserTest.family(
                    "h", MetricType.HISTOGRAM, ProtobufParserTest.histogram(NativeHistogramTest.validHistogram())),
            ProtobufParserTest.family(
                    "g", MetricType.GAUGE, ProtobufParserTest.gauge(1, "a", "é"), ProtobufParserTest.gauge(2))));

    static IntStream seeds() {
        return IntStream.range(0, 20);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void mutatedTextIsParsedOrRejectedCleanly(int seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 2_000; i++) {
            byte[] body = mutate(
                    TEXT.getBytes(StandardCharsets.UTF_8),
                    "\"\\{}=,# \t\n_:1aN".getBytes(StandardCharsets.US_ASCII),
                    random);
            NameRules rules = random.nextBoolean() ? NameRules.LEGACY : NameRules.UTF8;
            try {
                assertValid(TextParser.parse(body, body.length, rules, ParserMemory.UNCOUNTED));
            } catch (MalformedPushException e) {
                assertThat(e).hasMessageMatching("(?s)text format parsing error in line \\d+: .*");
            }
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void mutatedProtobufIsParsedOrRejectedCleanly(int seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 5_000; i++) {
            byte[] body = mutate(PROTOBUF, new byte[] {0, 1, 8, 0x0A, 0x12, 0x7F, -1, (byte) 0x80}, random);
            try {
                assertValid(ProtobufParser.parse(body, body.length, ParserMemory.UNCOUNTED));
            } catch (MalformedPushException e) {
                assertThat(e.getMessage()).isNotEmpty();
            }
        }
    }

    /** Asserts that later stages can read the parsed families. */
    private static void assertValid(List<PushedFamily> families) {
        assertThat(FamilyFormatter.toLines(families)).isNotNull();
        assertThat(families).extracting(PushedFamily::name).doesNotHaveDuplicates();
    }

    private static byte[] mutate(byte[] valid, byte[] specialBytes, Random random) {
        byte[] body = valid.clone();
        for (int changes = random.nextInt(4); changes > 0 && body.length > 0; changes--) {
            int position = random.nextInt(body.length);
            switch (random.nextInt(5)) {
                case 0 -> body[position] = (byte) random.nextInt(256);
                case 1 -> body[position] = specialBytes[random.nextInt(specialBytes.length)];
                case 2 -> body = Arrays.copyOf(body, position);
                case 3 -> body[position] ^= (byte) (1 << random.nextInt(8));
                default -> System.arraycopy(body, position, body, random.nextInt(position + 1), body.length - position);
            }
        }
        return body;
    }

    static Stream<Arguments> worstCaseBodies() {
        return Stream.of(
                arguments("samples", buildLargeBody("", i -> "m{a=\"1\"} 1\n")),
                arguments("families", buildLargeBody("", i -> "m" + i + " 1\n")),
                arguments(
                        "label sets of a histogram",
                        buildLargeBody("# TYPE h histogram\n", i -> "h{a=\"" + i + "\"} 1\n")),
                arguments(
                        "label sets with one hash code",
                        buildLargeBody("# TYPE h histogram\n", i -> "h{a=\"" + collidingString(i) + "\"} 1\n")),
                arguments("names with one hash code", buildLargeBody("", i -> collidingString(i) + " 1\n")),
                arguments(
                        "buckets in falling order",
                        buildLargeBody("# TYPE h histogram\n", i -> "h{le=\"-" + i + "\"} 1\n")),
                arguments("labels of one sample", buildLargeBody("m{", i -> "a" + i + "=\"\",")),
                arguments("labels with one hash code", buildLargeBody("m{", i -> collidingString(i) + "=\"\",")),
                arguments("escapes", buildLargeBody("m{a=\"", i -> "\\n")),
                arguments("digits", buildLargeBody("m 1", i -> "0")),
                arguments("digits of a timestamp", buildLargeBody("m 1 ", i -> "1")),
                arguments("one long name", buildLargeBody("", i -> "a")),
                arguments("empty lines", buildLargeBody("", i -> "\n")),
                arguments("open braces", buildLargeBody("", i -> "{")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("worstCaseBodies")
    void parsesWorstCaseBodiesWithinTimeLimit(String name, byte[] body) {
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
            try {
                TextParser.parse(body, body.length, NameRules.LEGACY, ParserMemory.UNCOUNTED);
            } catch (MalformedPushException e) {
                assertThat(e.getMessage()).hasSizeLessThan(600);
            }
        });
    }

    private static byte[] buildLargeBody(String start, IntFunction<String> line) {
        StringBuilder text = new StringBuilder(start);
        for (int i = 0; text.length() < 2 << 20; i++) {
            text.append(line.apply(i));
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns a distinct string for each number. All returned strings have the same hash code. */
    private static String collidingString(int number) {
        StringBuilder text = new StringBuilder();
        for (int bit = 0; bit < 20; bit++) {
            text.append((number >> bit & 1) == 0 ? "Aa" : "BB");
        }
        return text.toString();
    }
}
