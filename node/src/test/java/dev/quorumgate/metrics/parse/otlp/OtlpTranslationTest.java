package dev.quorumgate.metrics.parse.otlp;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.TIME;
import static dev.quorumgate.metrics.parse.otlp.TestExports.attributes;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialHistogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.ofProcess;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.Histogram;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.metrics.v1.ExponentialHistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the translation of OpenTelemetry metrics to Prometheus names, labels and values. */
class OtlpTranslationTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            histogram | http.server.request.duration | s            | http_server_request_duration_seconds
            counter   | faas.invocations             | {invocation} | faas_invocations_total
            counter   | total.rows                   | 1            | rows_total
            counter   | orders_total                 | {order}      | orders_total
            gauge     | queue.fill                   | 1            | queue_fill_ratio
            updown    | worker.active                | 1            | worker_active
            gauge     | transfer.rate                | By/s         | transfer_rate_bytes_per_second
            gauge     | checks                       | 1/m          | checks_per_minute
            gauge     | room.temperature             | Cel          | room_temperature_celsius
            counter   | cpu.time                     | s            | cpu_time_seconds_total
            histogram | payload.size                 | KiBy         | payload_size_kibibytes
            gauge     | 5xx.last                     | ''           | _5xx_last
            counter   | a..b__c                      | ''           | a_b_c_total
            gauge     | größe.datei                  | By           | gr_e_datei_bytes
            counter   | wait                         | ns           | wait_nanoseconds_total
            gauge     | cert.age                     | h            | cert_age_hours
            gauge     | power.draw                   | W            | power_draw_watts
            counter   | tokens.used                  | tokens       | tokens_used_total
            counter   | Mixed.CaseName               | By           | Mixed_CaseName_bytes_total
            histogram | gen_ai.client.token.usage    | {token}      | gen_ai_client_token_usage
            gauge     | free                         | GiBy         | free_gibibytes
            gauge     | ratio.used                   | 1            | used_ratio
            counter   | total                        | 1            | total
            gauge     | seconds.left                 | s            | seconds_left
            gauge     | rate                         | {row}/s      | rate_per_second
            gauge     | disk.used                    | %            | disk_used_percent
            gauge     | a:b                          | kBy          | a:b_kilobytes
            gauge     | x                            | a b/c-d      | x_a_b_per_c_d
            """)
    void translatesMetricNamesLikePrometheus(String kind, String name, String unit, String expected) throws Exception {
        Metric.Builder metric = switch (kind) {
            case "counter" -> counter(name, DELTA, 1);
            case "updown" -> upDownCounter(name, CUMULATIVE, 1);
            case "gauge" -> gauge(name, 1);
            default -> histogram(name, DELTA, histogramPoint(List.of(), List.of()));
        };

        assertThat(read(metric.setUnit(unit)).families().get(0).metadata().name())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http.request.method=x  | {http_request_method="x"}
            1st.try=x              | {key_1st_try="x"}
            a__b=x                 | {a__b="x"}
            ort.größe=x            | {ort_gr__e="x"}
            _a=x                   | {key_a="x"}
            a:b=x                  | {a_b="x"}
            a_b=2 a.b=1 a=0        | {a="0",a_b="1;2"}
            """)
    void attributesBecomeLabels(String attributes, String expected) {
        assertThat(Label.format(OtlpAttributes.toLabels(attributes(attributes), OtlpNames::toLabelName)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            int_value: -7       | -7
            bool_value: true    | true
            double_value: 3     | 3
            double_value: 0.25  | 0.25
            double_value: 2e23  | 2e+23
            double_value: 1e-7  | 1e-7
            bytes_value: 'abc'  | YWJj
            ``                  | ``
            array_value {values {int_value: 1} values {string_value: 'a"'} values {}} | [1,"a\\"",null]
            kvlist_value {values {key: 'b' value {bool_value: false}} values {key: 'a' value {double_value: 1.5}}} | {"a":1.5,"b":false}
            """)
    void formatsNonStringAttributeValuesLikeJson(String value, String expected) throws IOException {
        assertThat(OtlpAttributes.formatValue(TextFormat.parse(value, AnyValue.class)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            service.name=etl service.instance.id=7  | etl
            service.name=etl service.namespace=shop | shop/etl
            service.name= host.name=a               | unknown_service
            """)
    void derivesJobFromServiceNameAndNamespace(String attributes, String job) throws MalformedPushException {
        assertThat(read(request(resource(attributes, gauge("g", 1)))).groupingKey(List.of()))
                .isEqualTo(GroupingKey.ofJob(job));
    }

    @Test
    void mapsMaxScaleObservationToCorrectNativeBucket() throws Exception {
        ExponentialHistogramDataPoint.Builder point = exponentialPoint(List.of(3));
        assertThat(point.getPositive().getOffset()).isEqualTo(1_661_953);

        Histogram histogram =
                translateFirstPoint(exponentialHistogram("h", DELTA, point)).getHistogram();

        assertThat(histogram.getSchema()).isEqualTo(8);
        int index = histogram.getPositiveSpan(0).getOffset();
        assertThat(3.0).isStrictlyBetween(Math.pow(2, (index - 1) / 256.0), Math.pow(2, index / 256.0));
        assertThat(histogram.getZeroThreshold()).isEqualTo(1e-128);
    }

    @Test
    void attachesExemplarToItsBucketWithTraceId() throws Exception {
        HistogramDataPoint.Builder point = histogramPoint(List.of(1.0, 5.0), List.of(5, 9));
        point.addExemplarsBuilder()
                .setAsInt(5)
                .setTimeUnixNano(TIME)
                .setTraceId(ByteString.fromHex("ab".repeat(16)))
                .setSpanId(ByteString.fromHex("cd".repeat(8)))
                .addAllFilteredAttributes(attributes("user.id=7"));
        point.addExemplarsBuilder()
                .setAsDouble(9)
                .setSpanId(ByteString.fromHex("01".repeat(8)))
                .addAllFilteredAttributes(attributes("url=" + "x".repeat(120)));

        Histogram histogram = translateFirstPoint(histogram("h", DELTA, point)).getHistogram();

        assertThat(histogram.getBucketList())
                .extracting(bucket -> bucket.getCumulativeCount() + " " + labelsOf(bucket.getExemplar()))
                .containsExactly(
                        "0 []",
                        "1 [span_id=" + "cd".repeat(8) + ", trace_id=" + "ab".repeat(16) + ", user_id=7]",
                        "2 [span_id=" + "01".repeat(8) + "]");
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("invalidMetrics")
    void skipsInvalidPointAndReportsReason(Metric.Builder invalid, String reason) throws MalformedPushException {
        ExportedResource resource = read(invalid, gauge("good", 1));

        assertThat(resource.families())
                .extracting(family -> family.metadata().name())
                .containsExactly("good");
        assertThat(resource.refused().toReason().text())
                .startsWith("1 point was not stored: the metric \"")
                .contains(reason);
    }

    static Stream<Arguments> invalidMetrics() {
        List<Double> bounds = List.of(1.0, 2.0);
        List<Integer> observations = List.of(1);
        Metric.Builder withoutTemporality = counter("m", DELTA, 1);
        withoutTemporality.getSumBuilder().clearAggregationTemporality();
        ExponentialHistogramDataPoint.Builder outOfRange =
                exponentialPoint(observations).setScale(0);
        outOfRange.getPositiveBuilder().setOffset(Integer.MAX_VALUE);
        return Stream.of(
                arguments(gauge("…", 1), "a name with an ASCII letter or a digit"),
                arguments(gauge("m".repeat(501), 1), "at most 500 characters"),
                arguments(
                        histogram(
                                "m",
                                DELTA,
                                histogramPoint(
                                        IntStream.range(0, 6000)
                                                .mapToObj(i -> (double) i)
                                                .toList(),
                                        observations)),
                        "fewer buckets"),
                arguments(withoutTemporality, "aggregationTemporality"),
                arguments(counter("m", DELTA, -1), "not negative"),
                arguments(counter("m", DELTA, Double.NaN), "finite"),
                arguments(counter("m", DELTA, point(1, "").clearValue()), "finite"),
                arguments(counter("m", DELTA, point(1, "").clearTimeUnixNano()), "timeUnixNano"),
                arguments(
                        histogram(
                                "m", DELTA, histogramPoint(bounds, observations).addBucketCounts(0)),
                        "needs 3 bucketCounts"),
                arguments(histogram("m", DELTA, histogramPoint(List.of(2.0, 2.0), observations)), "do not increase"),
                arguments(
                        histogram(
                                "m", DELTA, histogramPoint(bounds, observations).setBucketCounts(1, -1)),
                        "2^53"),
                arguments(
                        exponentialHistogram(
                                "m", DELTA, exponentialPoint(observations).setScale(-12)),
                        "the scale -12"),
                arguments(
                        exponentialHistogram(
                                "m", DELTA, exponentialPoint(observations).clearPositive()),
                        "no observations"),
                arguments(exponentialHistogram("m", DELTA, outOfRange), "no number reaches"));
    }

    @Test
    void limitsLengthOfServiceNameAndDescription() throws MalformedPushException {
        ExportedResource longNamedResource =
                read(request(resource("service.name=" + "s".repeat(10_000), gauge("g", 1))));

        assertThat(longNamedResource.job()).hasSize(500);
        assertThat(longNamedResource.refused().toReason().text())
                .contains("a service whose name has more than 500 characters");
        assertThat(read(gauge("g", 1).setDescription("d".repeat(10_000)))
                        .families()
                        .get(0)
                        .metadata()
                        .help()
                        .orElseThrow())
                .hasSize(4000);
    }

    @Test
    void ignoresPointWithNoRecordedValueFlag() throws MalformedPushException {
        ExportedResource resource =
                read(counter("m", DELTA, NumberDataPoint.newBuilder().setFlags(1), point(1, "")));

        assertThat(resource.pointCount()).isOne();
        assertThat(resource.refused().isEmpty()).isTrue();
    }

    private static List<String> labelsOf(Exemplar exemplar) {
        return exemplar.getLabelList().stream()
                .map(label -> label.getName() + "=" + label.getValue())
                .toList();
    }

    private static dev.quorumgate.proto.client.Metric translateFirstPoint(Metric.Builder metric)
            throws IOException, MalformedPushException {
        return dev.quorumgate.proto.client.Metric.parseFrom(
                read(metric).families().get(0).points().get(0).metric().value());
    }

    private static ExportedResource read(Metric.Builder... metrics) throws MalformedPushException {
        return read(ofProcess("a", metrics));
    }

    private static ExportedResource read(ExportMetricsServiceRequest request) throws MalformedPushException {
        return OtlpEncoding.PROTOBUF
                .parseRequest(request.toByteString().newInput(), bytes -> {})
                .get(0);
    }
}
