package dev.quorumgate.metrics.parse.otlp;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialHistogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.ofProcess;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import dev.quorumgate.metrics.format.MalformedPushException;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OtlpJsonTest {
    @Test
    void parsesOutputOfProtobufJsonPrinter() throws Exception {
        ExportMetricsServiceRequest request = ofProcess(
                "größe",
                counter(
                        "c",
                        CUMULATIVE,
                        point(Double.POSITIVE_INFINITY, "a=b"),
                        point(0, "").setAsInt(Long.MIN_VALUE).setTimeUnixNano(-1)),
                histogram("h", DELTA, histogramPoint(List.of(1e-9, 2.5), List.of(1, 7))),
                exponentialHistogram("e", DELTA, exponentialPoint(List.of(-3, 0, 5, 900))));

        for (JsonFormat.Printer printer : List.of(
                JsonFormat.printer().printingEnumsAsInts(), JsonFormat.printer().preservingProtoFieldNames())) {
            assertThat(read(printer.print(request))).isEqualTo(request);
        }
    }

    @Test
    void parsesHexTraceIdsAndFullPrecisionTimestamps() throws MalformedPushException {
        NumberDataPoint point = read(requestWithPoint("""
                "timeUnixNano": 1700000000123456789, "asInt": 1e3, "later": {"a": [1]}, "flags": null,
                "exemplars": [{"traceId": "5B8EFFF798038103d269b633813fc60c", "spanId": ""}]"""))
                .getResourceMetrics(0)
                .getScopeMetrics(0)
                .getMetrics(0)
                .getGauge()
                .getDataPoints(0);

        assertThat(point.getTimeUnixNano()).isEqualTo(1_700_000_000_123_456_789L);
        assertThat(point.getAsInt()).isEqualTo(1000);
        assertThat(point.getExemplars(0).getTraceId())
                .isEqualTo(ByteString.fromHex("5b8efff798038103d269b633813fc60c"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "asInt": 1.5                          | /asInt: expected a whole number
            "asInt": "1e999999999"                | /asInt: expected a whole number of 64 bits
            "asInt": "9223372036854775808"        | /asInt: expected a whole number of 64 bits
            "timeUnixNano": -1                    | /timeUnixNano: expected a whole number of 64 bits without a sign
            "asDouble": "1d"                      | /asDouble: expected a number
            "asDouble": true                      | /asDouble: expected a number
            "attributes": {}                      | /attributes: expected an array
            "attributes": [null]                  | /attributes/0: expected an object
            "attributes": [{"key": 1}]            | /attributes/0/key: expected a string
            "exemplars": [{"traceId": "W47/9w=="}] | /exemplars/0/traceId: expected hexadecimal digits
            """)
    void reportsErrorWithJsonPointer(String fields, String message) {
        assertThatThrownBy(() -> read(requestWithPoint(fields)))
                .hasMessage("/resourceMetrics/0/scopeMetrics/0/metrics/0/gauge/dataPoints/0" + message);
    }

    @Test
    void replacesUnpairedSurrogate() throws MalformedPushException {
        assertThat(read("{\"resourceMetrics\": [{\"schemaUrl\": \"a\\ud83d\"}]}")
                        .getResourceMetrics(0)
                        .getSchemaUrl())
                .isEqualTo("a?");
    }

    @Test
    void requiresSingleJsonObjectOfLimitedDepth() {
        assertThatThrownBy(() -> read("{}\n{}")).hasMessageContaining("expected one object");
        assertThatThrownBy(() -> read("")).hasMessage("the body: expected an object");
        assertThatThrownBy(() -> read("{\"a\": NaN}")).hasMessageEndingWith("'NaN'");
        assertThatThrownBy(() -> read("[]")).hasMessage("the body: expected an object");
        assertThatThrownBy(() -> read("{\n\"resourceMetrics\": ["))
                .hasMessageStartingWith("the body is not valid JSON in line 2");
        assertThatThrownBy(() -> read("{\"a\": " + "[".repeat(100_000)))
                .isInstanceOf(MalformedPushException.class)
                .hasMessageContaining("nesting");
    }

    private static String requestWithPoint(String fields) {
        return "{\"resourceMetrics\": [{\"scopeMetrics\": [{\"metrics\": [{\"gauge\": {\"dataPoints\": [{" + fields
                + "}]}}]}]}]}";
    }

    private static ExportMetricsServiceRequest read(String json) throws MalformedPushException {
        return OtlpJson.parseRequest(ByteString.copyFromUtf8(json).newInput());
    }
}
