package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.BucketSpan;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Pushes test data to a Pushgateway, and reads the pushed metrics of a Pushgateway or a node in a normalized form for
 * comparison.
 */
final class PushgatewayContent {
    static final String PROTOBUF =
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited";
    static final String UTF_8_TEXT = "text/plain;version=1.0.0;escaping=allow-utf-8";
    static final String UTF_8_NAMES = "--push.enable-utf8-names";

    /** Matches the scrape lines of metrics that the gateway itself generates. */
    private static final Pattern BUILT_IN_METRIC = Pattern.compile(
            "(# (HELP|TYPE) )?(go|process|promhttp|pushgateway|push_time_seconds|push_failure_time_seconds)[_{ ].*"
                    + "|(# (HELP|TYPE) )?push_(failure_)?time_seconds.*");

    private static final String NUMBERS = """
            # HELP g With a \\\\ and a\\nline "feed".
            # TYPE g gauge
            g{v="1"} -0
            g{v="2"} +Inf
            g{v="3"} -Inf
            g{v="4"} NaN
            g{v="5"} 0.1
            g{v="6"} 1e21
            g{v="7"} 1.7976931348623157e308
            g{v="8"} 5e-324
            g{v="9"} 9007199254740993
            g{v="10"} 123456789.123456789
            # TYPE c counter
            c 12345678
            # TYPE s summary
            s{quantile="0.5"} 0.25
            s{quantile="0.99"} NaN
            s_sum 3e7
            s_count 18446744073709551615
            # TYPE h histogram
            h_bucket{le="0.1"} 10000000
            h_bucket{le="1e+07"} 20000000
            h_bucket{le="+Inf"} 30000000
            h_sum 4.25
            h_count 30000000
            u{odd="<\\\\>\\"&\\n 😀 é",empty=""} 3
            """;

    private PushgatewayContent() {}

    /**
     * Creates six groups that cover every metric type. One group has only a failed push, and another has a failed push
     * after a successful push.
     */
    static void pushAllMetricTypes(Gateway pushgateway) throws Exception {
        requireOk(pushgateway.pushAdd("/job/numbers/instance/here", NUMBERS));
        requireOk(pushgateway.pushAdd("/job/numbers/zone@base64/=", NUMBERS));
        requireOk(pushgateway.push("/job/nothing/in/it", ""));
        requireOk(pushgateway.push("/job/full", PROTOBUF, encodeDelimited(counterWithExemplar(), nativeHistogram())));
        sendInvalidPush(pushgateway, "/job/never");
        requireOk(pushgateway.pushAdd("/job/later/wrong/1", "m 1\n"));
        sendInvalidPush(pushgateway, "/job/later/wrong/1");
    }

    private static void sendInvalidPush(Gateway pushgateway, String group) throws InterruptedException {
        try {
            assertThat(pushgateway.pushAdd(group, "m 1 1234\n").status()).isEqualTo(400);
        } catch (IOException e) {
            // Debian's 1.11.0 records the failure, and then panics in its log call instead of responding.
        }
    }

    static void pushUtf8Names(Gateway pushgateway) throws Exception {
        requireOk(pushgateway.pushAdd(
                "/job/a%20%C3%A9%2Bb/path@base64/L3Zhci8_eA==", "plain 1\n{\"ü.x\", \"l.y\"=\"z\"} 2\n"));
    }

    static List<String> scrapePushTimes(Gateway gateway) throws Exception {
        return gateway.get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith("push_"))
                .sorted()
                .toList();
    }

    static void requireOk(Response response) {
        assertThat(response.status()).as(response.text()).isEqualTo(200);
    }

    /** Returns the sorted lines of a scrape, without the metrics that the gateway itself generates. */
    static List<String> pushedLines(Response scrape) {
        requireOk(scrape);
        return scrape.text()
                .lines()
                .filter(line -> !BUILT_IN_METRIC.matcher(line).matches())
                .filter(line -> !line.matches("(# (HELP|TYPE) )?(jvm|quorumgate)_.*"))
                .sorted()
                .toList();
    }

    static List<String> scrapeSamples(Gateway gateway) throws Exception {
        return pushedLines(gateway.scrapePushed()).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    /** Scrapes in the protobuf format, and returns each pushed series as a string with all its fields. */
    static List<String> scrapeProtobufSeries(Gateway gateway) throws Exception {
        return ProtobufScrape.fetch(gateway.url() + "/metrics").stream()
                .flatMap(family -> family.getMetricList().stream()
                        .filter(metric -> metric.getLabelList().stream()
                                .anyMatch(label -> label.getName().equals("job")))
                        .map(metric -> family.toBuilder()
                                .clearMetric()
                                .addMetric(metric)
                                .build()
                                .toString()))
                .filter(text -> !text.startsWith("name: \"push_"))
                .sorted()
                .toList();
    }

    static byte[] encodeDelimited(MetricFamily... families) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (MetricFamily family : families) {
            family.writeDelimitedTo(out);
        }
        return out.toByteArray();
    }

    static MetricFamily counterWithExemplar() {
        return MetricFamily.newBuilder()
                .setName("with_exemplar_total")
                .setType(MetricType.COUNTER)
                .addMetric(Metric.newBuilder()
                        .setCounter(Counter.newBuilder()
                                .setValue(7)
                                .setExemplar(Exemplar.newBuilder()
                                        .setValue(0.5)
                                        .addLabel(LabelPair.newBuilder()
                                                .setName("trace")
                                                .setValue("abc")))))
                .build();
    }

    static MetricFamily nativeHistogram() {
        return MetricFamily.newBuilder()
                .setName("native")
                .setType(MetricType.HISTOGRAM)
                .addMetric(Metric.newBuilder()
                        .setHistogram(Histogram.newBuilder()
                                .setSampleCount(6)
                                .setSampleSum(3.2)
                                .setSchema(3)
                                .setZeroThreshold(0.001)
                                .setZeroCount(2)
                                .addPositiveSpan(
                                        BucketSpan.newBuilder().setOffset(5).setLength(2))
                                .addAllPositiveDelta(List.of(2L, 0L))
                                .addBucket(Bucket.newBuilder().setUpperBound(1).setCumulativeCount(6))))
                .build();
    }
}
