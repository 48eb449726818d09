package dev.quorumgate.metrics.format;

import static dev.quorumgate.http.Bytes.PROTOBUF;
import static dev.quorumgate.metrics.parse.protobuf.ProtobufParserTest.encodeDelimited;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.metrics.parse.PushBody;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: the memory reserved for parsing a large body depends on its lines and labels, and exceeds the usual worst case
 * only if the body needs more.
 */
class ParserMemoryTest {
    private static final int BYTES = 2 << 20;

    private static double memoryPerBodyByte(IntFunction<String> line) throws MalformedPushException {
        StringBuilder text = new StringBuilder();
        for (int i = 0; text.length() < BYTES; i++) {
            text.append(line.apply(i));
        }
        long[] charged = {text.length()};
        PushBody.of(text.toString().getBytes(StandardCharsets.UTF_8))
                .parse("", NameRules.LEGACY, bytes -> charged[0] += bytes);
        return (double) charged[0] / text.length();
    }

    @Test
    void repeatedLongLabelsNeedLittleMemory() throws MalformedPushException {
        assertThat(memoryPerBodyByte(
                        i -> "m" + i / 100 + "{task=\"" + "x".repeat(400) + "\",i=\"" + i % 100 + "\"} 1\n"))
                .isBetween(3.0, 5.0);
    }

    @Test
    void uniqueLongLabelsNeedMoreMemory() throws MalformedPushException {
        assertThat(memoryPerBodyByte(i -> "m{task=\"" + "x".repeat(400) + i + "\"} 1\n"))
                .isBetween(6.0, 8.0);
    }

    @Test
    void shortSamplesNeedWorstCaseMemory() throws MalformedPushException {
        assertThat(memoryPerBodyByte(i -> "some_metric_" + (100_000 + i) + " 1\n"))
                .isEqualTo(ParserMemory.WORST_BYTES_PER_BYTE);
    }

    static Stream<Arguments> denseBodies() {
        String labels = IntStream.range(0, 50)
                .mapToObj(i -> (char) ('A' + i % 2 * 32 + i / 2) + "=\"\"")
                .collect(Collectors.joining(",", "{", "}"));
        Histogram.Builder falling = Histogram.newBuilder();
        IntStream.range(0, 100_000).forEach(i -> falling.addBucketBuilder().setUpperBound(-i));
        Metric.Builder oneLabel = Metric.newBuilder()
                .addAllLabel(Collections.nCopies(
                        220_000, LabelPair.newBuilder().setName("a").build()));
        return Stream.of(
                arguments("families", 380, 20_000, "", text("", 20_000, i -> "m" + i + " 1\n", "")),
                arguments("OpenMetrics families", 380, 20_000, "", text("", 20_000, i -> "m" + i + " 1\n", "# EOF")),
                arguments("series", 190, 20_000, "", text("", 20_000, i -> "m 1\n", "")),
                arguments("labels", 29, 250_000, "", text("", 5_000, i -> "m" + labels + " 1\n", "")),
                arguments(
                        "exemplar labels",
                        44,
                        200_000,
                        "",
                        text(
                                "# TYPE h histogram\n",
                                4_000,
                                i -> "h_bucket{le=\"" + i + "\"} 1 # " + labels + " 1\n",
                                "# EOF")),
                arguments(
                        "protobuf families",
                        280,
                        20_000,
                        PROTOBUF,
                        encodeDelimited(IntStream.range(0, 20_000)
                                .mapToObj(i -> MetricFamily.newBuilder()
                                        .setName("" + i)
                                        .build())
                                .toList())),
                arguments("protobuf series", 160, 20_000, PROTOBUF, protobuf(20_000, Metric.newBuilder())),
                arguments("protobuf labels", 60, 220_000, PROTOBUF, protobuf(1, oneLabel)),
                arguments(
                        "buckets in falling order",
                        70,
                        100_000,
                        PROTOBUF,
                        protobuf(1, Metric.newBuilder().setHistogram(falling))));
    }

    /** Each item's objects take {@code itemBytes} at once, with compressed references. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("denseBodies")
    void chargesTinyItemsForTheirObjects(String name, long itemBytes, int items, String type, byte[] body)
            throws MalformedPushException {
        long[] charged = {body.length};

        PushBody.of(body).parse(type, NameRules.LEGACY, bytes -> charged[0] += bytes);

        assertThat(charged[0]).isBetween(itemBytes * items, 3 * itemBytes * items);
    }

    private static byte[] text(String start, int lines, IntFunction<String> line, String end) {
        return IntStream.range(0, lines)
                .mapToObj(line)
                .collect(Collectors.joining("", start, end))
                .getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] protobuf(int metrics, Metric.Builder metric) {
        return encodeDelimited(List.of(MetricFamily.newBuilder()
                .setName("m")
                .addAllMetric(Collections.nCopies(metrics, metric.build()))
                .build()));
    }
}
