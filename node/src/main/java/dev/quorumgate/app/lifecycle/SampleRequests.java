package dev.quorumgate.app.lifecycle;

import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Builds typical raw HTTP requests of jobs and Prometheus, for the {@link WarmUp} and the AOT training run. Each
 * character represents one byte (ISO 8859-1).
 */
public final class SampleRequests {
    private static final String TEXT_BODY = """
            # HELP duration_seconds Time of the last run.
            # TYPE duration_seconds gauge
            duration_seconds VALUE.375
            # HELP last_success_seconds End of the last good run.
            # TYPE last_success_seconds gauge
            last_success_seconds 1.7e+09
            # TYPE records_total counter
            records_total{result="ok",table="a"} 1200
            records_total{result="failed",table="a"} 3
            # TYPE step_seconds histogram
            step_seconds_bucket{le="0.5"} 1
            step_seconds_bucket{le="+Inf"} 2
            step_seconds_sum 1.5
            step_seconds_count 2
            """;

    private static final String OTLP_BODY = """
            {"resourceMetrics": [{"resource": {"attributes": [
                {"key": "service.name", "value": {"stringValue": "warm-up-otlp"}},
                {"key": "service.instance.id", "value": {"stringValue": "PROCESS"}}]},
              "scopeMetrics": [{"metrics": [{"name": "rows", "sum": {"aggregationTemporality": 2, "isMonotonic": true,
                "dataPoints": [{"asInt": "7", "startTimeUnixNano": "START", "timeUnixNano": "END",
                  "attributes": [{"key": "table", "value": {"stringValue": "a"}}]}]}}]}]}]}
            """;

    private static final String PROTOBUF_CONTENT_TYPE =
            "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited";

    private final String headers;

    /**
     * Creates a request builder.
     *
     * @param headers extra header lines for every request, each terminated by CRLF
     */
    public SampleRequests(String headers) {
        this.headers = "Host: localhost\r\nUser-Agent: warm-up\r\n" + headers;
    }

    /** Returns a PUT or POST request that pushes metrics in the text format. */
    public String buildTextPush(String method, int group, int value) {
        return buildRequest(
                method + " /metrics" + groupingKeyPath(group),
                "text/plain",
                TEXT_BODY.replace("VALUE", Integer.toString(value)));
    }

    /** Returns a PUT request in the protobuf format, as sent by the Go client. */
    public String buildProtobufPush(int group) {
        MetricFamily.Builder family = MetricFamily.newBuilder().setName("rows").setHelp("Rows read.");
        family.setType(MetricType.GAUGE).addMetricBuilder().getGaugeBuilder().setValue(group);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try {
            family.build().writeDelimitedTo(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return buildRequest(
                "PUT /metrics" + groupingKeyPath(group) + "/client/go",
                PROTOBUF_CONTENT_TYPE,
                body.toString(StandardCharsets.ISO_8859_1));
    }

    public String buildPing(int group) {
        return "GET /ping" + groupingKeyPath(group) + "/0 HTTP/1.1\r\n" + headers + "\r\n";
    }

    /** Returns an OTLP request that simulates a process that exports only once. */
    public String buildOtlpExport(int process) {
        long now = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
        String body = OTLP_BODY
                .replace("PROCESS", Integer.toString(process))
                .replace("START", Long.toString(now - TimeUnit.SECONDS.toNanos(1)))
                .replace("END", Long.toString(now));
        return buildRequest("POST /v1/metrics", "application/json", body);
    }

    /** Returns a GET request, as sent by Prometheus or a load balancer. */
    public String buildGet(String path) {
        return "GET " + path + " HTTP/1.1\r\n" + headers + "Accept-Encoding: gzip\r\n\r\n";
    }

    private static String groupingKeyPath(int group) {
        return "/job/warm-up/instance/host-" + group;
    }

    private String buildRequest(String methodAndPath, String contentType, String body) {
        return methodAndPath + " HTTP/1.1\r\n" + headers + "Content-Type: " + contentType + "\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;
    }
}
