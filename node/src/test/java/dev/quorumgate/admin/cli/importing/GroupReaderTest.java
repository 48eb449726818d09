package dev.quorumgate.admin.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Timestamp;
import dev.quorumgate.admin.cli.importing.ImportWarnings.LossKind;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import dev.quorumgate.proto.client.Quantile;
import dev.quorumgate.proto.client.Summary;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how an import combines a Pushgateway's scrape with its query API response, including pushes between the two
 * requests and malformed responses.
 */
class GroupReaderTest {
    private static final String TIMES = """
            "push_time_seconds":{"time_stamp":"t","type":"GAUGE","metrics":[{"labels":{},"value":"1.5e+09"}]},
            "push_failure_time_seconds":{"time_stamp":"t","type":"GAUGE","metrics":[{"labels":{},"value":"0"}]}""";

    private final ImportWarnings warnings = new ImportWarnings();

    @Test
    void addsExemplarFromScrapeToUnchangedSeries() throws Exception {
        ScrapeIndex scrape = scrapeIndex(counter("c_total", 7));

        List<PushgatewayGroup> groups = readGroups(scrape, groupJson("c_total", "COUNTER", "\"value\":\"7\""));

        assertThat(firstMetricOfOnlyGroup(groups).getCounter().hasExemplar()).isTrue();
        assertThat(scrape.countUnseenSeries()).isEmpty();
    }

    @Test
    void usesApiValueForConcurrentlyChangedSeries() throws Exception {
        ScrapeIndex scrape = scrapeIndex(counter("c_total", 7));

        List<PushgatewayGroup> groups = readGroups(scrape, groupJson("c_total", "COUNTER", "\"value\":\"8\""));

        assertThat(firstMetricOfOnlyGroup(groups).getCounter())
                .isEqualTo(Counter.newBuilder().setValue(8).build());
    }

    @ParameterizedTest(name = "count {0}")
    @CsvSource({"3, 0.25", "4, 0.75"})
    void usesScrapedSummaryOnlyIfItsCountIsUnchanged(int count, double median) throws Exception {
        Summary.Builder scraped = Summary.newBuilder()
                .setCreatedTimestamp(Timestamp.newBuilder().setSeconds(1))
                .setSampleCount(3)
                .setSampleSum(2)
                .addQuantile(Quantile.newBuilder().setQuantile(0.5).setValue(0.25));
        ScrapeIndex scrape =
                scrapeIndex(family("s", MetricType.SUMMARY, Metric.newBuilder().setSummary(scraped)));
        String json = "\"count\":\"" + count + "\",\"sum\":\"2\",\"quantiles\":{\"0.9\":\"1\",\"0.5\":\"0.75\"}";

        Summary summary = firstMetricOfOnlyGroup(readGroups(scrape, groupJson("s", "SUMMARY", json)))
                .getSummary();

        assertThat(summary.getSampleCount()).isEqualTo(count);
        assertThat(summary.getSampleSum()).isEqualTo(2);
        assertThat(summary.getQuantile(0).getValue()).isEqualTo(median);
    }

    @ParameterizedTest(name = "count {0}")
    @CsvSource({"3, 1", "4, 2"})
    void usesScrapedHistogramOnlyIfItsCountIsUnchanged(int count, long firstBucket) throws Exception {
        Histogram.Builder scraped = Histogram.newBuilder()
                .setCreatedTimestamp(Timestamp.newBuilder().setSeconds(1))
                .setSampleCount(3)
                .setSampleSum(2)
                .addBucket(Bucket.newBuilder().setUpperBound(1).setCumulativeCount(1));
        ScrapeIndex scrape = scrapeIndex(
                family("h", MetricType.HISTOGRAM, Metric.newBuilder().setHistogram(scraped)));
        String json = "\"count\":\"" + count + "\",\"sum\":\"2\",\"buckets\":{\"1\":\"2\"}";

        Histogram histogram = firstMetricOfOnlyGroup(readGroups(scrape, groupJson("h", "HISTOGRAM", json)))
                .getHistogram();

        assertThat(histogram.getSampleCount()).isEqualTo(count);
        assertThat(histogram.getBucket(0).getCumulativeCount()).isEqualTo(firstBucket);
    }

    @Test
    void reportsSeriesMissingFromScrapeOrApi() throws Exception {
        ScrapeIndex scrape = scrapeIndex(counter("gone", 1));

        List<PushgatewayGroup> groups = readGroups(scrape, groupJson("new", "COUNTER", "\"value\":\"8\""));

        assertThat(firstMetricOfOnlyGroup(groups).getCounter().getValue()).isEqualTo(8);
        assertThat(warnings.count(LossKind.ONLY_TOLD)).isEqualTo(1);
        assertThat(warnings.hasOmittedMetrics()).isFalse();
        assertThat(scrape.countUnseenSeries()).containsEntry("gone", 1L);
    }

    @Test
    void skipsAndReportsConcurrentlyChangedNativeHistogram() throws Exception {
        List<PushgatewayGroup> groups = readGroups(
                scrapeIndex(),
                groupJson("n", "HISTOGRAM", "\"buckets\":[[0,\"1\",\"2\",\"3\"]],\"count\":\"3\",\"sum\":\"4\""));

        assertThat(groups.get(0).families()).isEmpty();
        assertThat(warnings.count(LossKind.HISTOGRAMS)).isEqualTo(1);
        assertThat(warnings.isIncomplete(groups.get(0).key())).isTrue();
        assertThat(warnings.hasOmittedMetrics()).isTrue();
    }

    @Test
    void keepsIntegerAndFloatCounts() throws Exception {
        List<PushgatewayGroup> groups = readGroups(
                scrapeIndex(),
                groupJson(
                        "h",
                        "HISTOGRAM",
                        "\"buckets\":{\"+Inf\":\"18446744073709551615\",\"0.1\":\"1.5\"},"
                                + "\"count\":\"18446744073709551615\",\"sum\":\"NaN\""));

        assertThat(firstMetricOfOnlyGroup(groups).getHistogram().getSampleCount())
                .isEqualTo(-1L);
        assertThat(firstMetricOfOnlyGroup(groups).getHistogram().getBucket(0).getCumulativeCountFloat())
                .isEqualTo(1.5);
        assertThat(firstMetricOfOnlyGroup(groups).getHistogram().getBucket(1).getUpperBound())
                .isInfinite();
        assertThat(firstMetricOfOnlyGroup(groups).getHistogram().getSampleSum()).isNaN();
    }

    @Test
    void reportsGroupWhoseKeyIsShadowedByFamilyNamedLabels() throws Exception {
        String data = "{\"labels\":" + familyJson("GAUGE", "\"value\":\"1\"") + "," + TIMES + "}";

        assertThat(readGroups(scrapeIndex(counter("labels", 1)), data)).isEmpty();
        assertThat(warnings.count(LossKind.HIDDEN_LABELS)).isEqualTo(1);
        assertThat(warnings.hasOmittedMetrics()).isTrue();
    }

    @Test
    void acceptsGroupingLabelsNamedLikeApiFields() throws Exception {
        String data =
                "{\"labels\":{\"job\":\"a\",\"type\":\"b\",\"metrics\":\"c\",\"time_stamp\":\"d\"}," + TIMES + "}";

        assertThat(readGroups(scrapeIndex(), data))
                .singleElement()
                .satisfies(group -> assertThat(group.key().labels()).hasSize(4));
    }

    @Test
    void rejectsMalformedApiResponses() {
        assertThatThrownBy(() -> readGroups(scrapeIndex(), "{\"labels\":{\"job\":\"\"}}"))
                .hasMessageContaining("job");
        assertThatThrownBy(() -> readGroups(scrapeIndex(), "[]")).hasMessageContaining("not a JSON object");
        assertThatThrownBy(() -> readGroups(scrapeIndex(), groupJson("x", "COUNTER", "\"value\":\"many\"")))
                .hasMessageContaining("\"many\"");
        assertThatThrownBy(() -> readGroups(scrapeIndex(), groupJson("x", "NOVEL", "\"value\":\"1\"")))
                .hasMessageContaining("\"NOVEL\"");
        assertThatThrownBy(() -> QueryApiJson.readData(toInputStream("<html>"), element -> {}))
                .hasMessageContaining("not JSON");
        assertThatThrownBy(() -> QueryApiJson.readData(toInputStream("{\"status\":\"success\"}"), element -> {}))
                .hasMessageContaining("\"data\"");
    }

    private List<PushgatewayGroup> readGroups(ScrapeIndex scrape, String group) throws Exception {
        GroupReader reader = new GroupReader(scrape, key -> true, true, warnings);
        List<PushgatewayGroup> groups = new ArrayList<>();
        QueryApiJson.readData(
                toInputStream("{\"status\":\"success\",\"data\":[" + group + "]}"),
                element -> reader.read(element).ifPresent(groups::add));
        return groups;
    }

    private static Metric firstMetricOfOnlyGroup(List<PushgatewayGroup> groups) {
        assertThat(groups).hasSize(1);
        return groups.get(0).families().get(0).getMetric(0);
    }

    private static String groupJson(String name, String type, String value) {
        return "{\"labels\":{\"job\":\"j\"},\"last_push_successful\":true,\"" + name + "\":" + familyJson(type, value)
                + "," + TIMES + "}";
    }

    private static String familyJson(String type, String value) {
        return "{\"time_stamp\":\"t\",\"type\":\"" + type + "\",\"metrics\":[{\"labels\":{\"job\":\"j\"}," + value
                + "}]}";
    }

    private static MetricFamily counter(String name, double value) {
        return family(
                name,
                MetricType.COUNTER,
                Metric.newBuilder()
                        .setCounter(Counter.newBuilder()
                                .setValue(value)
                                .setExemplar(Exemplar.newBuilder().setValue(1))));
    }

    private static MetricFamily family(String name, MetricType type, Metric.Builder metric) {
        return MetricFamily.newBuilder()
                .setName(name)
                .setType(type)
                .addMetric(metric.addLabel(LabelPair.newBuilder().setName("job").setValue("j")))
                .build();
    }

    private static ScrapeIndex scrapeIndex(MetricFamily... families) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (MetricFamily family : families) {
            family.writeDelimitedTo(out);
        }
        return ScrapeIndex.read(new ByteArrayInputStream(out.toByteArray()));
    }

    private static ByteArrayInputStream toInputStream(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }
}
