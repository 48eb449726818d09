package dev.quorumgate.gateway.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.state.apply.TestPushes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: pushing a scrape's output back in the same format produces an identical scrape.
 *
 * <p>Method: random families of all types are first pushed as protobuf. The second push includes the push time metrics,
 * which the gateway drops.
 */
class RoundTripTest {
    private static final String UTF8 = ";escaping=allow-utf-8";

    static IntStream seeds() {
        return IntStream.range(0, 60);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void protobufRoundTripIsLossless(int seed) throws IOException {
        List<MetricFamily> pushed = new RandomFamilies(seed).next();
        TestGateway first = gatewayWithPush(TestGateway.DELIMITED, encodeFamilies(pushed));

        byte[] scraped = first.scrape(TestGateway.DELIMITED + UTF8);

        assertThat(parseFamilies(scraped).stream()
                        .filter(family -> !family.getName().startsWith("push_")))
                .containsExactlyInAnyOrderElementsOf(pushed.stream()
                        .map(family -> withGroupingLabels(family, "a"))
                        .flatMap(RoundTripTest::splitClassicAndNative)
                        .toList());
        assertThat(gatewayWithPush(TestGateway.DELIMITED, scraped).scrape(TestGateway.DELIMITED + UTF8))
                .isEqualTo(scraped);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void textScrapeIsUnchangedByRoundTrip(int seed) throws IOException {
        TestGateway first = gatewayWithPush(TestGateway.DELIMITED, encodeFamilies(new RandomFamilies(seed).next()));
        byte[] scraped = first.scrape(TestGateway.TEXT + UTF8);

        TestGateway second = gatewayWithPush(TestGateway.TEXT, scraped);

        byte[] rescraped = second.scrape(TestGateway.TEXT + UTF8);
        assertThat(rescraped).isEqualTo(scraped);
        assertThat(gatewayWithPush(TestGateway.TEXT, rescraped).scrape(TestGateway.DELIMITED + UTF8))
                .isEqualTo(second.scrape(TestGateway.DELIMITED + UTF8));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void openMetricsScrapeIsUnchangedByRoundTrip(int seed) throws IOException {
        TestGateway first = gatewayWithPush(TestGateway.DELIMITED, encodeFamilies(new RandomFamilies(seed).next()));
        Scrape scrape = first.newScrape(TestGateway.OPENMETRICS + UTF8);
        byte[] scraped = TestGateway.scrape(scrape);

        // The scrape falls back to text if OpenMetrics cannot represent the data.
        TestGateway second = gatewayWithPush(scrape.format().contentType(), scraped);

        assertThat(second.scrape(TestGateway.OPENMETRICS + UTF8)).isEqualTo(scraped);
        assertThat(second.scrape(TestGateway.TEXT + UTF8))
                .satisfies(text -> assertThat(sampleLines(text))
                        .containsExactlyInAnyOrderElementsOf(sampleLines(first.scrape(TestGateway.TEXT + UTF8))));
    }

    /**
     * Returns a pushed family as a scrape must expose it: with job and instance labels, and with sorted labels and
     * series.
     */
    static MetricFamily withGroupingLabels(MetricFamily family, String job) {
        MetricFamily.Builder labelled = family.toBuilder().clearMetric();
        List<Metric> metrics = new ArrayList<>();
        for (Metric metric : family.getMetricList()) {
            List<LabelPair> labels = new ArrayList<>(metric.getLabelList());
            labels.add(LabelPair.newBuilder().setName("instance").setValue("").build());
            labels.add(LabelPair.newBuilder().setName("job").setValue(job).build());
            labels.sort(Comparator.comparing(LabelPair::getName, CodePointOrder.INSTANCE));
            metrics.add(metric.toBuilder().clearLabel().addAllLabel(labels).build());
        }
        metrics.sort(Comparator.comparingInt(Metric::getLabelCount)
                .thenComparing(RoundTripTest::labelValues, RoundTripTest::compareLabelValues));
        return labelled.addAllMetric(metrics).build();
    }

    private static Stream<MetricFamily> splitClassicAndNative(MetricFamily family) {
        return family.getMetricList().stream()
                .collect(Collectors.groupingBy(metric -> metric.getHistogram().hasSchema()))
                .values()
                .stream()
                .map(metrics ->
                        family.toBuilder().clearMetric().addAllMetric(metrics).build());
    }

    static List<MetricFamily> parseFamilies(byte[] body) throws IOException {
        List<MetricFamily> families = new ArrayList<>();
        InputStream in = new ByteArrayInputStream(body);
        while (in.available() > 0) {
            families.add(MetricFamily.parseDelimitedFrom(in));
        }
        return families;
    }

    static byte[] encodeFamilies(List<MetricFamily> families) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (MetricFamily family : families) {
            family.writeDelimitedTo(body);
        }
        return body.toByteArray();
    }

    private static TestGateway gatewayWithPush(String contentType, byte[] body) throws IOException {
        return new TestGateway().push(TestPushes.key("a"), contentType, body);
    }

    private static List<String> sampleLines(byte[] text) {
        return new String(text, StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    private static List<String> labelValues(Metric metric) {
        return metric.getLabelList().stream().map(LabelPair::getValue).toList();
    }

    private static int compareLabelValues(List<String> a, List<String> b) {
        for (int i = 0; i < a.size(); i++) {
            int order = CodePointOrder.compare(a.get(i), b.get(i));
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }
}
