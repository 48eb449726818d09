package dev.quorumgate.gateway.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import dev.quorumgate.state.apply.TestPushes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that a protobuf scrape has separate messages for the classic and the native histograms of one name. */
class MixedHistogramsTest {
    private static final String CLASSIC = "sample_count: 1 bucket {upper_bound: 5 cumulative_count: 1}";
    private static final String NATIVE = "sample_count: 2 schema: 0 positive_span {length: 1} positive_delta: 2";

    private final TestGateway gateway = new TestGateway();

    @ParameterizedTest(name = "{0} with label {1}, escaping {2}")
    @CsvSource({
        "h, x, underscores",
        "h.a, x, underscores",
        "h, x.y, underscores",
        "h.a, x.y, dots",
        "h.a, x.y, allow-utf-8"
    })
    void separatesKindsAcrossAndWithinGroups(String name, String label, String escaping) throws IOException {
        push("a", name, label, NATIVE);
        push("b", name, label, CLASSIC, NATIVE, CLASSIC);
        push("c", name, label, CLASSIC);

        List<MetricFamily> messages = scrape(escaping);

        assertThat(sampleCounts(messages)).containsExactly(List.of(1L, 1L, 1L), List.of(2L, 2L));
        assertThat(messages.get(0).toBuilder().clearMetric().build())
                .isEqualTo(messages.get(1).toBuilder().clearMetric().build());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            schema: 3 zero_threshold: 0 zero_count: 0                  | 1
            zero_threshold: 0.001                                      | 2
            sample_count: 1 zero_count: 1                              | 2
            positive_span {length: 0}                                  | 2
            negative_span {length: 0}                                  | 2
            bucket {upper_bound: 1} positive_span {length: 0}          | 2
            """)
    void recognizesNativeHistogramsAsPrometheusDoes(String histogram, int messageCount) throws IOException {
        push("a", "h", "x", CLASSIC, histogram);

        assertThat(scrape("underscores")).hasSize(messageCount);
    }

    @Test
    void cachedBlocksFollowChangesOfKind() throws IOException {
        for (int i = 0; i < 300; i++) {
            push("j" + (1000 + i), "h", "x", CLASSIC);
        }
        assertThat(scrape("underscores")).map(MetricFamily::getMetricCount).containsExactly(300);

        for (int i = 0; i < 150; i++) {
            push("j" + (1000 + i), "h", "x", NATIVE);
        }
        List<MetricFamily> messages = scrape("underscores");
        assertThat(messages).map(MetricFamily::getMetricCount).containsExactly(150, 150);
        assertThat(sampleCounts(messages).get(0)).containsOnly(1L);
        assertThat(scrape("underscores")).isEqualTo(messages);

        for (int i = 150; i < 300; i++) {
            push("j" + (1000 + i), "h", "x", NATIVE);
        }
        assertThat(scrape("underscores")).map(MetricFamily::getMetricCount).containsExactly(300);
    }

    private void push(String job, String name, String label, String... histograms) throws IOException {
        MetricFamily.Builder family =
                MetricFamily.newBuilder().setName(name).setHelp("Help.").setType(MetricType.HISTOGRAM);
        for (String histogram : histograms) {
            family.addMetric(Metric.newBuilder()
                    .addLabel(LabelPair.newBuilder().setName(label).setValue("v" + family.getMetricCount()))
                    .setHistogram(TextFormat.parse(histogram, Histogram.class)));
        }
        gateway.push(TestPushes.key(job), TestGateway.DELIMITED, RoundTripTest.encodeFamilies(List.of(family.build())));
    }

    private List<MetricFamily> scrape(String escaping) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        gateway.newScrape(TestGateway.DELIMITED + ";escaping=" + escaping).write(Compression.GZIP, body);
        byte[] messages = new GZIPInputStream(new ByteArrayInputStream(body.toByteArray())).readAllBytes();
        return RoundTripTest.parseFamilies(messages).stream()
                .filter(family -> family.getType() == MetricType.HISTOGRAM)
                .toList();
    }

    private static List<List<Long>> sampleCounts(List<MetricFamily> messages) {
        return messages.stream()
                .map(family -> family.getMetricList().stream()
                        .map(metric -> metric.getHistogram().getSampleCount())
                        .toList())
                .toList();
    }
}
