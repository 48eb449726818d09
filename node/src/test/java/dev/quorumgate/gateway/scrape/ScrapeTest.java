package dev.quorumgate.gateway.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdInputStream;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.Gauge;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.Quantile;
import dev.quorumgate.proto.client.Summary;
import dev.quorumgate.proto.client.Untyped;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class ScrapeTest {
    private static final ExpositionFormat TEXT = ExpositionFormat.negotiate("");
    private static final ExpositionFormat OPENMETRICS = ExpositionFormat.negotiate("application/openmetrics-text");
    private static final ExpositionFormat PROTOBUF = ExpositionFormat.negotiate(
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited");

    private final ScrapeCache cache = new ScrapeCache(Long.MAX_VALUE);
    private StateView view = StateView.EMPTY;

    @Test
    void writesAllMetricTypesSortedByName() throws IOException {
        push(
                TestPushes.key("a"),
                family(
                        "u",
                        MetricType.UNTYPED,
                        metric(Metric.newBuilder()
                                .setUntyped(Untyped.newBuilder().setValue(3.14)))),
                family(
                        "c",
                        MetricType.COUNTER,
                        metric(
                                Metric.newBuilder()
                                        .setCounter(Counter.newBuilder()
                                                .setValue(1e6)
                                                .setExemplar(
                                                        Exemplar.newBuilder().setValue(1))),
                                "x",
                                "a\\b\"c\nd")),
                family(
                        "s",
                        MetricType.SUMMARY,
                        metric(Metric.newBuilder()
                                .setSummary(Summary.newBuilder()
                                        .setSampleCount(3)
                                        .setSampleSum(4.5)
                                        .addQuantile(Quantile.newBuilder()
                                                .setQuantile(0.5)
                                                .setValue(Double.NaN))))),
                family(
                        "h",
                        MetricType.HISTOGRAM,
                        metric(Metric.newBuilder()
                                .setHistogram(Histogram.newBuilder()
                                        .setSampleCount(-1)
                                        .setSampleSum(2)
                                        .addBucket(Bucket.newBuilder()
                                                .setCumulativeCount(1)
                                                .setUpperBound(0.1))))));

        assertThat(scrapeText(List.of())).isEqualTo("""
                        # TYPE c counter
                        c{instance="",job="a",x="a\\\\b\\"c\\nd"} 1e+06
                        # TYPE h histogram
                        h_bucket{instance="",job="a",le="0.1"} 1
                        h_bucket{instance="",job="a",le="+Inf"} 1.8446744073709552e+19
                        h_sum{instance="",job="a"} 2
                        h_count{instance="",job="a"} 1.8446744073709552e+19
                        # HELP push_failure_time_seconds Last Unix time when changing this group in the Pushgateway failed.
                        # TYPE push_failure_time_seconds gauge
                        push_failure_time_seconds{instance="",job="a"} 0
                        # HELP push_time_seconds Last Unix time when changing this group in the Pushgateway succeeded.
                        # TYPE push_time_seconds gauge
                        push_time_seconds{instance="",job="a"} 1
                        # TYPE s summary
                        s{instance="",job="a",quantile="0.5"} NaN
                        s_sum{instance="",job="a"} 4.5
                        s_count{instance="",job="a"} 3
                        # TYPE u untyped
                        u{instance="",job="a"} 3.14
                        """);
    }

    @Test
    void writesGaugeHistogramAsHistogramWithFloatCounts() throws IOException {
        push(
                TestPushes.key("a"),
                family(
                        "g",
                        MetricType.GAUGE_HISTOGRAM,
                        metric(Metric.newBuilder()
                                .setHistogram(Histogram.newBuilder()
                                        .setSampleCount(9)
                                        .setSampleCountFloat(2.5)
                                        .addBucket(Bucket.newBuilder()
                                                .setCumulativeCountFloat(2.5)
                                                .setUpperBound(Double.POSITIVE_INFINITY))))));

        assertThat(scrapeText(List.of())).startsWith("""
                        # TYPE g histogram
                        g_bucket{instance="",job="a",le="+Inf"} 2.5
                        g_sum{instance="",job="a"} 0
                        g_count{instance="",job="a"} 2.5
                        """);
    }

    @Test
    void emptyScrapeIsValidCompressedStream() throws IOException {
        for (ExpositionFormat format : List.of(TEXT, PROTOBUF)) {
            Scrape empty = new Scrape(StateView.EMPTY, List.of(), format, cache);

            assertThat(render(empty, Compression.ZSTD)).startsWith(0x28, 0xB5, 0x2F, 0xFD);
            assertThat(unzstd(render(empty, Compression.ZSTD))).isEmpty();
            assertThat(gunzip(render(empty, Compression.GZIP))).isEmpty();
        }
    }

    @Test
    void mergesNodeAndPushedFamiliesByName() throws IOException {
        push(TestPushes.key("a"), gauge("b", 1), gauge("d", 2), gaugeWithHelp("e", "pushed", 3));

        String text = scrapeText(
                List.of(nodeFamily("a", "1"), nodeFamily("d", "2"), nodeFamily("e", "3"), nodeFamily("z", "4")));

        assertThat(linesWithoutPrefix("push_", text))
                .containsExactly(
                        "# HELP a own",
                        "# TYPE a gauge",
                        "a{own=\"1\"} 7",
                        "# TYPE b gauge",
                        "b{instance=\"\",job=\"a\"} 1",
                        "# HELP d own",
                        "# TYPE d gauge",
                        "d{own=\"2\"} 7",
                        "d{instance=\"\",job=\"a\"} 2",
                        "# HELP e own",
                        "# TYPE e gauge",
                        "e{own=\"3\"} 7",
                        "e{instance=\"\",job=\"a\"} 3",
                        "# HELP z own",
                        "# TYPE z gauge",
                        "z{own=\"4\"} 7");
    }

    @Test
    void omitsNodeFamilyThatConflictsWithPushedFamily() throws IOException {
        push(
                TestPushes.key("a"),
                family(
                        "d",
                        MetricType.COUNTER,
                        metric(Metric.newBuilder()
                                .setCounter(Counter.newBuilder().setValue(2)))));
        Scrape scrape = new Scrape(view, List.of(nodeFamily("d", "1"), nodeFamily("f", "1")), TEXT, cache);

        String text = decodeUtf8(render(scrape, Compression.IDENTITY));

        assertThat(linesWithoutPrefix("push_", text))
                .containsExactly(
                        "# TYPE d counter",
                        "d{instance=\"\",job=\"a\"} 2",
                        "# HELP f own",
                        "# TYPE f gauge",
                        "f{own=\"1\"} 7");
        assertThat(scrape.hiddenFamilyCount()).isEqualTo(1);
    }

    @Test
    void escapesHelpTexts() throws IOException {
        push(TestPushes.key("a"), gaugeWithHelp("a", "back\\slash \"quoted\"\nnext", 1));

        assertThat(scrapeText(List.of())).startsWith("# HELP a back\\\\slash \"quoted\"\\nnext\n");
    }

    @Test
    void omitsConflictingFamiliesOfUncheckedPushes() throws IOException {
        push(TestPushes.key("a"), gauge("m", 1));
        pushUnchecked(TestPushes.key("a", "instance", ""), gauge("m", 2), gauge("n", 3));
        pushUnchecked(
                TestPushes.key("b"),
                family(
                        "m",
                        MetricType.COUNTER,
                        metric(Metric.newBuilder()
                                .setCounter(Counter.newBuilder().setValue(4)))));

        assertThat(linesWithoutPrefix("push_", scrapeText(List.of())))
                .containsExactly(
                        "# TYPE m gauge",
                        "m{instance=\"\",job=\"a\"} 1",
                        "# TYPE n gauge",
                        "n{instance=\"\",job=\"a\"} 3");
    }

    static IntStream seeds() {
        return IntStream.range(0, 20);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void allFormatsAndCompressionsAgreeAfterWrites(int seed) throws IOException {
        Random random = new Random(seed);
        for (int round = 0; round < 5; round++) {
            for (int i = random.nextInt(400); i > 0; i--) {
                push(
                        TestPushes.key("job" + random.nextInt(1000), "zone", "z" + random.nextInt(3)),
                        gauge("common", random.nextInt()),
                        gauge("family" + random.nextInt(30), random.nextInt()));
            }
            List<MetricFamily> nodeFamilies = List.of(nodeFamily("family15", "x"), nodeFamily("zzz", "y"));
            StateView restoredView = TestStateViews.rebuild(view);

            byte[] plain = render(new Scrape(view, nodeFamilies, TEXT, cache), Compression.IDENTITY);

            assertThat(gunzip(render(new Scrape(view, nodeFamilies, TEXT, cache), Compression.GZIP)))
                    .isEqualTo(plain);
            assertThat(render(new Scrape(restoredView, nodeFamilies, TEXT, new ScrapeCache(0)), Compression.IDENTITY))
                    .isEqualTo(plain);
            for (ExpositionFormat format : List.of(TEXT, OPENMETRICS, PROTOBUF)) {
                assertThat(unzstd(render(new Scrape(view, nodeFamilies, format, cache), Compression.ZSTD)))
                        .isEqualTo(render(new Scrape(view, nodeFamilies, format, cache), Compression.IDENTITY));
            }
            // Gauge samples are identical in OpenMetrics and text.
            assertThat(linesWithoutPrefix(
                            "#",
                            decodeUtf8(
                                    render(new Scrape(view, nodeFamilies, OPENMETRICS, cache), Compression.IDENTITY))))
                    .isEqualTo(linesWithoutPrefix("#", decodeUtf8(plain)));
            assertThat(gunzip(render(new Scrape(view, nodeFamilies, PROTOBUF, cache), Compression.GZIP)))
                    .isEqualTo(render(new Scrape(view, nodeFamilies, PROTOBUF, cache), Compression.IDENTITY));
            assertThat(countSamples(render(new Scrape(view, nodeFamilies, PROTOBUF, cache), Compression.IDENTITY)))
                    .isEqualTo(linesWithoutPrefix("#", decodeUtf8(plain)).size());
        }
    }

    @Test
    void cachedGzipChunksStayValidWhenPrecedingBlockChanges() throws IOException {
        int count = 200;
        IntStream.range(0, count).forEach(i -> push(TestPushes.key("job" + i), gauge("m", 7)));
        for (int i = 0; i < count; i++) {
            push(TestPushes.key("job" + i), gauge("m", i * i));

            assertThat(gunzip(render(new Scrape(view, List.of(), TEXT, cache), Compression.GZIP)))
                    .isEqualTo(render(new Scrape(view, List.of(), TEXT, cache), Compression.IDENTITY));
        }
    }

    @Test
    void chunkedGzipIsNearlyAsSmallAsSingleStream() throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            push(TestPushes.key("batch", "instance", "host-" + i), gauge("batch_records_read", random.nextInt()));
        }
        ByteArrayOutputStream oneStream = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(oneStream)) {
            new Scrape(view, List.of(), TEXT, cache).write(Compression.IDENTITY, out);
        }

        assertThat(render(new Scrape(view, List.of(), TEXT, cache), Compression.GZIP).length
                        / (double) oneStream.size())
                .isLessThan(1.08);
    }

    @Test
    void protobufOutputParsesWithClientModel() throws IOException {
        push(TestPushes.key("a"), gaugeWithHelp("m", "help", 5), gauge("n", 1));
        push(TestPushes.key("b"), gaugeWithHelp("m", "help", 6));

        List<dev.quorumgate.proto.client.MetricFamily> families = parseFamilies(
                render(new Scrape(view, List.of(nodeFamily("m", "1")), PROTOBUF, cache), Compression.IDENTITY));

        dev.quorumgate.proto.client.MetricFamily m = families.get(0);
        assertThat(m.getName()).isEqualTo("m");
        assertThat(m.getHelp()).isEqualTo("own");
        assertThat(m.getType()).isEqualTo(dev.quorumgate.proto.client.MetricType.GAUGE);
        assertThat(m.getMetricList().stream().map(each -> each.getGauge().getValue()))
                .containsExactly(7.0, 5.0, 6.0);
        assertThat(families.stream().map(dev.quorumgate.proto.client.MetricFamily::getName))
                .containsExactly("m", "n", "push_failure_time_seconds", "push_time_seconds");
    }

    private void push(GroupingKey key, PushedFamily... families) {
        apply(TestPushes.post(key, families));
    }

    private void pushUnchecked(GroupingKey key, PushedFamily... families) {
        apply(TestPushes.command(key, Command.Scope.NAMED_FAMILIES, PushPolicy.UNCHECKED, "test", families));
    }

    private void apply(Command command) {
        view = CommandExecutor.apply(
                        view, new Batch(view.position().appliedIndex() + 1, 1_000_000_000, List.of(command)))
                .next();
    }

    private String scrapeText(List<MetricFamily> nodeFamilies) throws IOException {
        return decodeUtf8(render(new Scrape(view, nodeFamilies, TEXT, cache), Compression.IDENTITY));
    }

    private static byte[] render(Scrape scrape, Compression compression) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        scrape.write(compression, out);
        return out.toByteArray();
    }

    private static byte[] gunzip(byte[] bytes) throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            return in.readAllBytes();
        }
    }

    private static byte[] unzstd(byte[] bytes) throws IOException {
        try (InputStream in = new ZstdInputStream(new ByteArrayInputStream(bytes)).setContinuous(false)) {
            return in.readAllBytes();
        }
    }

    private static List<dev.quorumgate.proto.client.MetricFamily> parseFamilies(byte[] bytes) throws IOException {
        List<dev.quorumgate.proto.client.MetricFamily> families = new ArrayList<>();
        InputStream in = new ByteArrayInputStream(bytes);
        while (true) {
            dev.quorumgate.proto.client.MetricFamily family =
                    dev.quorumgate.proto.client.MetricFamily.parseDelimitedFrom(in);
            if (family == null) {
                return families;
            }
            families.add(family);
        }
    }

    private static int countSamples(byte[] protobuf) throws IOException {
        return parseFamilies(protobuf).stream()
                .mapToInt(dev.quorumgate.proto.client.MetricFamily::getMetricCount)
                .sum();
    }

    private static List<String> linesWithoutPrefix(String prefix, String text) {
        return text.lines()
                .filter(line -> !line.startsWith(prefix)
                        && !line.startsWith("# HELP " + prefix)
                        && !line.startsWith("# TYPE " + prefix))
                .toList();
    }

    private static String decodeUtf8(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static PushedFamily gauge(String name, int value) {
        return family(
                name,
                MetricType.GAUGE,
                metric(Metric.newBuilder().setGauge(Gauge.newBuilder().setValue(value))));
    }

    private static PushedFamily gaugeWithHelp(String name, String help, int value) {
        return TestPushes.gaugeWithHelp(
                name,
                help,
                metric(Metric.newBuilder().setGauge(Gauge.newBuilder().setValue(value))));
    }

    private static PushedFamily family(String name, MetricType type, PushedMetric... metrics) {
        return TestPushes.family(name, type, metrics);
    }

    private static PushedMetric metric(Metric.Builder value, String... label) {
        List<Label> labels = label.length == 0 ? List.of() : List.of(new Label(label[0], label[1]));
        return new PushedMetric(labels, value.build().toByteArray(), Optional.empty(), true);
    }

    private static MetricFamily nodeFamily(String name, String label) {
        byte[] value = Metric.newBuilder()
                .setGauge(Gauge.newBuilder().setValue(7))
                .build()
                .toByteArray();
        return new MetricFamily.Builder()
                .add(List.of(new Label("own", label)), value)
                .build(new FamilyMetadata(name, MetricType.GAUGE, Optional.of("own"), Optional.empty()));
    }
}
