package dev.quorumgate.clustertests.compatibility;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;

/** Generates seeded pushes in every input format, with edge cases for names, values and encodings. */
final class UnusualPushes {
    private static final List<String> NAMES = List.of(
            "m",
            "m",
            "m_total",
            "m_total",
            "m_seconds",
            "m_seconds_total",
            "_total",
            "m_sum",
            "m_created",
            "m_",
            "total",
            "a.b_total",
            "a_b_total",
            "a\0b",
            "\"",
            "\n",
            "\\",
            "\u00e9",
            "1m",
            ":");
    private static final List<String> LABEL_NAMES =
            List.of("a", "a", "a", "b", "le", "quantile", "a.b", "a_b", "a:b", "a\0", "\"", "__name__", "\u00e9");
    private static final List<String> TEXTS = List.of(
            "x", "x", "", "\0", "x\0", "\0x", "\n", "\r", "\\", "\"", " ", "#", "} 1", "\ud83d\ude00", "x".repeat(130));
    private static final List<String> UNITS = List.of("", "seconds", "total", "seconds_total", "sum", "\0", "a b");
    private static final List<Double> NUMBERS =
            List.of(0.0, 1.0, 1.0, 1.0, 2.0, 0.5, -1.0, 1e300, Double.MIN_VALUE, Double.NaN, Double.POSITIVE_INFINITY);
    private static final List<Long> SECONDS =
            List.of(0L, -1L, 1_700_000_000L, 253_402_300_800L, Long.MAX_VALUE, Long.MIN_VALUE);

    /** An HTTP request. */
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    record Push(String path, String contentType, byte[] body) {}

    private final Random random;

    UnusualPushes(int seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L); // similar seeds yield similar first numbers
    }

    Push next(String job) throws IOException {
        String path = "/metrics/job/" + job;
        return switch (random.nextInt(7)) {
            case 0 -> new Push(path, "text/plain", text(false).getBytes(StandardCharsets.UTF_8));
            case 1 ->
                new Push(
                        path,
                        "application/openmetrics-text; version=1.0.0",
                        text(true).getBytes(StandardCharsets.UTF_8));
            case 2 -> new Push("/v1/metrics", "application/json", otlp(job).getBytes(StandardCharsets.UTF_8));
            case 3 -> {
                ExportMetricsServiceRequest.Builder request = ExportMetricsServiceRequest.newBuilder();
                JsonFormat.parser().merge(otlp(job), request);
                yield new Push(
                        "/v1/metrics", "application/x-protobuf", request.build().toByteArray());
            }
            default ->
                new Push(
                        path,
                        "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited",
                        protobuf());
        };
    }

    private String text(boolean isOpenMetrics) {
        String name = pick(NAMES);
        String type = pick(List.of("counter", "counter", "gauge", "histogram", "summary"));
        String label = quoteName(pick(LABEL_NAMES)) + "=" + quote(pick(TEXTS));
        StringBuilder text = new StringBuilder("# TYPE " + quoteName(name) + " " + type + "\n");
        text.append("# HELP " + quoteName(name) + " "
                + pick(TEXTS).replace("\\", "\\\\").replace("\n", "\\n") + "\n");
        if (isOpenMetrics && random.nextBoolean()) {
            text.append("# UNIT " + quoteName(name) + " " + pick(UNITS) + "\n");
        }
        String exemplar = isOpenMetrics ? " # {a=" + quote(pick(TEXTS)) + "} " + number() : "";
        text.append(
                switch (type) {
                    case "counter" -> sample(name + (isOpenMetrics ? "_total" : ""), label) + number() + exemplar;
                    case "histogram" ->
                        sample(name + "_bucket", label + ",le=\"" + number() + "\"") + 1 + exemplar + "\n"
                                + sample(name + "_sum", label) + number() + "\n" + sample(name + "_count", label) + 1;
                    case "summary" -> sample(name, label + ",quantile=\"" + number() + "\"") + number();
                    default -> sample(name, label) + number();
                });
        return text + (isOpenMetrics ? "\n# EOF\n" : "\n");
    }

    private static String sample(String name, String labels) {
        return (quoteName(name).equals(name) ? name + "{" : "{" + quote(name) + ",") + labels + "} ";
    }

    private static String quoteName(String name) {
        return name.matches("[a-z_]+") ? name : quote(name);
    }

    private static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }

    private String number() {
        return pick(NUMBERS).toString().replace("Infinity", "+Inf");
    }

    private String otlp(String job) {
        String point = """
                "timeUnixNano": "1700000000000000000", "attributes": [%s],
                "exemplars": [{"asDouble": "%s", "timeUnixNano": "%d", "filteredAttributes": [%s]}]""".formatted(attribute(), pick(NUMBERS), pick(List.of(0L, 1L, Long.MAX_VALUE)), attribute());
        String data = pick(
                List.of(
                        "'gauge': {'dataPoints': [{%s, 'asDouble': '%s'}]}",
                        "'sum': {'aggregationTemporality': 1, 'isMonotonic': true, 'dataPoints': [{%s, 'asDouble': '%s'}]}",
                        "'histogram': {'aggregationTemporality': 1, 'dataPoints': [{%s, 'count': 1, 'explicitBounds': ['%s'], 'bucketCounts': [1, 0]}]}"));
        return """
                {"resourceMetrics": [{"resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "%s"}}]},
                 "scopeMetrics": [{"metrics": [{"name": %s, "unit": %s, "description": %s, %s}]}]}]}""".formatted(
                        job,
                        json(pick(NAMES)),
                        json(pick(UNITS)),
                        json(pick(TEXTS)),
                        data.replace('\'', '"').formatted(point, pick(NUMBERS)));
    }

    private String attribute() {
        return "{\"key\": %s, \"value\": {\"stringValue\": %s}}".formatted(json(pick(LABEL_NAMES)), json(pick(TEXTS)));
    }

    private static String json(String text) {
        return new JsonPrimitive(text).toString();
    }

    private byte[] protobuf() throws IOException {
        MetricType type = pick(List.of(
                MetricType.COUNTER,
                MetricType.COUNTER,
                MetricType.GAUGE,
                MetricType.UNTYPED,
                MetricType.SUMMARY,
                MetricType.HISTOGRAM,
                MetricType.GAUGE_HISTOGRAM));
        String name = pick(NAMES);
        Metric.Builder metric = Metric.newBuilder().addLabel(label());
        switch (type) {
            case COUNTER ->
                addStrayField(metric.getCounterBuilder().setValue(pick(NUMBERS)).setExemplar(exemplar()))
                        .getCreatedTimestampBuilder()
                        .setSeconds(pick(SECONDS));
            case GAUGE -> addStrayField(metric.getGaugeBuilder().setValue(pick(NUMBERS)));
            case UNTYPED -> addStrayField(metric.getUntypedBuilder().setValue(pick(NUMBERS)));
            case SUMMARY ->
                addStrayField(addStrayField(metric.getSummaryBuilder().setSampleSum(pick(NUMBERS)))
                        .addQuantileBuilder()
                        .setQuantile(pick(NUMBERS))
                        .setValue(pick(NUMBERS)));
            default -> {
                Histogram.Builder histogram = addStrayField(
                        metric.getHistogramBuilder().setSampleCount(1).setSampleSum(pick(NUMBERS)));
                addStrayField(histogram
                        .addBucketBuilder()
                        .setUpperBound(pick(NUMBERS))
                        .setCumulativeCount(1)
                        .setExemplar(exemplar()));
                if (random.nextBoolean()) {
                    addStrayField(histogram
                            .setSchema(random.nextInt(14) - 5)
                            .addPositiveDelta(1)
                            .addExemplars(exemplar())
                            .addPositiveSpanBuilder()
                            .setOffset(pick(List.of(0, -3, Integer.MAX_VALUE)))
                            .setLength(1));
                }
            }
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        MetricFamily.newBuilder()
                .setName(name)
                .setType(type)
                .setHelp(pick(TEXTS))
                .setUnit(name.equals("_total") ? "total" : pick(UNITS))
                .addMetric(addStrayField(metric))
                .build()
                .writeDelimitedTo(body);
        return body.toByteArray();
    }

    private Exemplar.Builder exemplar() {
        Exemplar.Builder exemplar =
                addStrayField(Exemplar.newBuilder().addLabel(label()).setValue(pick(NUMBERS)));
        addStrayField(exemplar.getTimestampBuilder()
                .setSeconds(pick(SECONDS))
                .setNanos(pick(List.of(0, -1, Integer.MAX_VALUE))));
        return exemplar;
    }

    private LabelPair.Builder label() {
        return addStrayField(LabelPair.newBuilder().setName(pick(LABEL_NAMES)).setValue(pick(TEXTS)));
    }

    /** Sometimes adds a field that is unknown, or known with any wire type. */
    private <B extends Message.Builder> B addStrayField(B message) {
        if (random.nextInt(12) == 0) {
            UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
            int number = 1
                    + random.nextInt(message.getDescriptorForType().getFields().size() + 1);
            message.setUnknownFields(UnknownFieldSet.newBuilder()
                    .addField(number, (random.nextBoolean() ? field.addVarint(1) : field.addFixed32(1)).build())
                    .build());
        }
        return message;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
