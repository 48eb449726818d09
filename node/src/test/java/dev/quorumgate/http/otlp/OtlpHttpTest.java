package dev.quorumgate.http.otlp;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.TIME;
import static dev.quorumgate.metrics.parse.otlp.TestExports.attributes;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.ofProcess;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.Status;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.gateway.rules.IneffectiveSettings;
import dev.quorumgate.http.Bytes;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.StateView;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsPartialSuccess;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceResponse;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests OTLP over HTTP, and its interaction with rules, job states and the trash. */
class OtlpHttpTest {
    private static final String PROTOBUF = "Content-Type: application/x-protobuf";
    private static final String JSON = "Content-Type: application/json";
    private static final String ROWS = "rows_total{instance=\"\",job=\"etl\"} ";

    private final JobFixture scene = new JobFixture(TestServer.builder());
    private final TestServer server = scene.server;

    OtlpHttpTest() throws IOException {}

    @AfterEach
    void stop() {
        scene.close();
    }

    @Test
    void acceptsGzippedProtobufAndJsonOnBothPaths() throws IOException {
        int processes = 0;
        for (String path : List.of("/v1/metrics", "/api/v1/otlp/v1/metrics")) {
            Reply binary = server.request(
                    "POST",
                    path,
                    Bytes.gzip(rowsCounterExport("p" + ++processes, 1).toByteArray()),
                    PROTOBUF,
                    "Content-Encoding: gzip");
            Reply json = server.post(
                    path,
                    JsonFormat.printer().print(rowsCounterExport("p" + ++processes, 1)),
                    JSON + "; charset=utf-8");

            assertThat(List.of(binary.status(), binary.header("Content-Type"), binary.text()))
                    .containsExactly(200, "application/x-protobuf", "");
            assertThat(List.of(json.status(), json.header("Content-Type"), json.text()))
                    .containsExactly(200, "application/json", "{}");
        }

        assertThat(scene.scrapeSamples("rows")).containsExactly(ROWS + 4);
        assertThat(scene.scrapeSamples("push_time_seconds")).hasSize(1);
        assertThat(scene.scrapeSamples("quorumgate_otlp_points_total{result=\"accepted"))
                .singleElement()
                .asString()
                .endsWith(" 4");
    }

    @Test
    void emptyExportSucceedsAndStoresNothing() throws IOException {
        assertThat(server.post("/v1/metrics", "{}", JSON).status()).isEqualTo(200);
        assertThat(export(ofProcess("a")).getErrorMessage()).isEmpty();
        assertThat(server.log.commands()).isEmpty();
    }

    @Test
    void ruleAggregatesGaugesAcrossProcesses() throws IOException {
        server.applyRules("rules: [{match: '{}', aggregate: true, gauges: {peak: max, '*': sum}}]");
        for (int value : List.of(5, 3)) {
            export(ofProcess(
                    "p" + value,
                    gauge("g", value),
                    gauge("peak", value),
                    upDownCounter("u", CUMULATIVE, value),
                    upDownCounter("w", DELTA, -value)));
        }

        assertThat(Stream.of("g{", "peak{", "u{", "w{").map(this::scrapeValue)).containsExactly("8", "5", "8", "-8");
    }

    @Test
    void retriedDeltaCountsOnceIfIdentifiable() throws IOException {
        ExportMetricsServiceRequest named = ofProcess("a", counter("named", DELTA, 1));
        ExportMetricsServiceRequest highResolution =
                request(resource("", counter("fine", DELTA, point(1, "").setTimeUnixNano(TIME + 1000))));
        ExportMetricsServiceRequest ambiguous = request(resource("", counter("ambiguous", DELTA, 1)));
        for (String key : List.of("1", "1", "2", "", "")) {
            assertThat(exportAndReadHint(named, "Idempotency-Key: " + key)).isEmpty();
            assertThat(exportAndReadHint(highResolution, "Idempotency-Key: " + key))
                    .isEmpty();
            // Only a repeated export without the original key causes a warning about the total.
            assertThat(exportAndReadHint(ambiguous, "Idempotency-Key: " + key).contains("service.instance.id"))
                    .isEqualTo(!key.equals("1"));
        }
        server.log
                .append(server.log.commands().get(server.log.commands().size() - 1))
                .join(); // retry, as after an election

        assertThat(Stream.of("named", "fine", "ambiguous").map(this::scrapeValue))
                .containsExactly("1", "1", "4");
    }

    @Test
    void warningAppearsInHintHeaderAndOnJobPage() throws IOException {
        assertThat(exportAndReadHint(ofProcess("a", histogram("h", DELTA, histogramPoint(List.of(1.0), List.of(1))))))
                .isEmpty();

        assertThat(exportAndReadHint(ofProcess("b", histogram("h", DELTA, histogramPoint(List.of(2.0), List.of(1))))))
                .startsWith("h: the total has buckets")
                .endsWith("the same buckets");
        assertThat(server.get("/job?name=etl").text()).contains("the total has buckets");
    }

    @Test
    void partialSuccessFailsJobUntilNextValidExport() throws IOException {
        server.put("/metrics/job/other", "# TYPE taken counter\ntaken 1\n");
        export(ofProcess(
                "a",
                histogram("h", DELTA, histogramPoint(List.of(1.0), List.of(1)).addAllAttributes(attributes("k=old")))));

        ExportMetricsPartialSuccess partial = export(ofProcess(
                "b",
                gauge("taken", 1),
                counter("rows", CUMULATIVE, point(2, ""), point(-1, "k=v")),
                histogram(
                        "h",
                        DELTA,
                        histogramPoint(List.of(2.0), List.of(1)).addAllAttributes(attributes("k=old")),
                        histogramPoint(List.of(2.0), List.of(1)).addAllAttributes(attributes("k=new")))));

        assertThat(partial.getRejectedDataPoints()).isEqualTo(2);
        assertThat(partial.getErrorMessage())
                .contains("\"rows\" is a counter", "taken", "warning: h: the total has buckets");
        assertThat(scene.scrapeSamples("rows")).containsExactly(ROWS + 2);
        assertThat(scene.scrapeSamples("h_count")).hasSize(2);
        assertThat(server.refusals.entries())
                .singleElement()
                .matches(refused ->
                        refused.job().equals("etl") && refused.reason().text().startsWith("2 points"));
        assertThat(scene.jobStates().get(0)).startsWith("etl failing, refused: 1 point was not stored");

        export(rowsCounterExport("c", 1));
        assertThat(scene.jobStates()).contains("etl new");
    }

    @Test
    void fullyRejectedExportFailsJobWithoutCreatingGroup() throws IOException {
        Metric.Builder metric = counter("c", DELTA, -1);
        String reason = "not negative";
        server.grantAdminToEveryone();

        assertThat(export(ofProcess("a", metric)).getErrorMessage()).contains(reason);
        assertThat(scene.jobStates())
                .singleElement()
                .asString()
                .startsWith("etl failing")
                .contains(reason);
        assertThat(scene.scrapeSamples("push_time_seconds")).isEmpty();
    }

    @Test
    void seriesLimitRejectsOnlyNewSeriesAndLaterExportCatchesUp() throws IOException {
        server.applyRules("rules: [{match: '{}', max_series: 1}]");
        export(rowsCounterExport("a", 1));
        ExportMetricsServiceRequest twoSeries =
                ofProcess("a", counter("rows", CUMULATIVE, point(3, ""), point(4, "k=v")));

        assertThat(export(twoSeries).getRejectedDataPoints()).isOne();
        assertThat(scene.scrapeSamples("rows")).containsExactly(ROWS + 3);

        server.applyRules("rules: []");
        assertThat(export(twoSeries).getRejectedDataPoints()).isZero();
        assertThat(scene.scrapeSamples("rows"))
                .containsExactly(ROWS + 3, "rows_total{instance=\"\",job=\"etl\",k=\"v\"} 4");
    }

    @Test
    void changingLabelRulesDoesNotDoubleCount() throws IOException {
        String process = "service.name=etl service.instance.id=a deployment.environment.name=prod";
        export(request(resource(process, counter("rows", CUMULATIVE, point(1, "session.id=1")))));
        Command stale = server.log.commands().get(0);
        server.applyRules(
                "rules: [{match: '{job=\"etl\"}', resource_labels: [deployment.environment.name, absent], aggregate: true, drop_labels: session_id}]");

        export(request(
                resource(process, counter("rows", CUMULATIVE, point(3, "session.id=1"), point(4, "session.id=2")))));

        assertThat(scene.scrapeSamples("rows"))
                .containsExactlyInAnyOrder(
                        "rows_total{instance=\"\",job=\"etl\",session_id=\"1\"} 1",
                        "rows_total{deployment_environment_name=\"prod\",instance=\"\",job=\"etl\"} 6");
        assertThat(server.log.append(stale).join()).isInstanceOf(Outcome.RulesOutdated.class);
    }

    @Test
    void warnsAboutRuleThatCannotApplyToExports() {
        Rules rules = TestRules.set(
                        "rules: [{match: 'env=\"a\"', resource_labels: env, aggregate: true, drop_labels: session.id}]")
                .rules();

        assertThat(IneffectiveSettings.findWarnings(rules, any -> true, Optional.of(StateView.EMPTY)))
                .anyMatch(warning -> warning.contains("match only the job"))
                .anyMatch(warning -> warning.contains("session_id"));
    }

    @Test
    void hostNameIsValidRunLabelForExports() throws IOException {
        export(rowsCounterExport("a", 5));
        Rules rules = TestRules.set("rules: [{match: '{}', run_labels: [host_name, host.name]}]")
                .rules();

        assertThat(IneffectiveSettings.findWarnings(rules, any -> true, Optional.of(server.log.latestView())))
                .singleElement()
                .asString()
                .contains("names the label \"host.name\"", "did you mean \"host_name\"?");
    }

    @Test
    void deletionResetsTotalAndUndoAddsOldValueBack() throws IOException {
        export(rowsCounterExport("a", 5));
        JsonNode deleted = new ObjectMapper()
                .readTree(
                        server.delete("/api/v2/series/job/etl?match=rows_total").text());
        export(rowsCounterExport("a", 7));
        assertThat(scene.scrapeSamples("rows")).containsExactly(ROWS + 2);

        assertThat(server.post(
                                "/api/v2/trash/restore?deletion="
                                        + deleted.get("deletion").asText(),
                                "")
                        .status())
                .isEqualTo(200);
        assertThat(scene.scrapeSamples("rows")).containsExactly(ROWS + 7);

        server.delete("/metrics/job/etl");
        export(rowsCounterExport("a", 8));
        assertThat(scene.scrapeSamples("rows")).containsExactly(ROWS + 1);
    }

    @Test
    void failureConditionUsesProcessValuesInsteadOfTotal() throws IOException {
        server.applyRules("rules: [{match: '{}', failed_when: 'rows_total > 3'}]");
        export(rowsCounterExport("a", 5));
        export(rowsCounterExport("a", 5));
        assertThat(scene.jobStates().get(0)).startsWith("etl failing, condition");

        scene.backdate("-1H");
        export(rowsCounterExport("b", 1));
        assertThat(scene.jobStates()).containsExactly("etl new");
    }

    @Test
    void checksPushPermissionPerResource() throws IOException {
        server.applyRules("access: [{user: '*', match: '{job=\"etl\"}', may: push}, {user: '*', may: scrape}]");
        var forbidden = resource("service.name=other", gauge("g", 1));

        assertThat(export(request(rowsCounterExport("a", 1).getResourceMetrics(0), forbidden))
                        .getRejectedDataPoints())
                .isOne();
        assertThat(send(request(forbidden)).status()).isEqualTo(403);
        assertThat(scene.jobStates()).containsExactly("etl new");
    }

    @Test
    void returnsRetryableStatusForTemporaryFailure() throws IOException {
        server.log.failAppends(new StoreFullException("the disk is full"));
        Reply full = send(rowsCounterExport("a", 1));
        server.log.failAppends(new OutcomeUnknownException("the leader is gone"));

        assertThat(full.status()).isEqualTo(503);
        assertThat(full.header("Retry-After")).isEqualTo("1");
        assertThat(Status.parseFrom(full.body()).getMessage()).contains("the disk is full");
        assertThat(send(rowsCounterExport("a", 1)).status()).isEqualTo(504);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /v1/metrics                 | application/json | 400 | {"message":"the body: expected an object"}
            /v1/metrics                 | text/plain       | 415 | /metrics/job/JOB
            /v1/traces                  | application/json | 404 | {"message":"this gateway accepts only metrics; set OTEL_TRACES_EXPORTER=none
            /api/v1/otlp/v1/logs        | application/json | 404 | OTEL_LOGS_EXPORTER=none
            /metrics/job/etl/v1/metrics | application/json | 400 | OTEL_EXPORTER_OTLP_ENDPOINT
            /v1/metrics/                | application/json | 404 | an OTLP export is a POST to /v1/metrics
            /                           | application/json | 405 | an OTLP export is a POST to /v1/metrics
            /v1/metrics/v1/metrics      | application/json | 404 | an OTLP export is a POST to /v1/metrics
            """)
    void explainsWrongPathContentTypeOrBody(String path, String type, int status, String message) throws IOException {
        Reply reply = server.post(path, "1", "Content-Type: " + type);

        assertThat(reply.status()).isEqualTo(status);
        assertThat(reply.text()).contains(message);
        assertThat(server.refusals.entries()).hasSize(status == 404 || status == 405 ? 0 : 1);
    }

    @Test
    void bodyLimitAppliesAfterDecompression() throws IOException {
        assertThat(server.request(
                                "POST",
                                "/v1/metrics",
                                Bytes.gzip(new byte[TestServer.BODY_BYTES_MAX + 1]),
                                PROTOBUF,
                                "Content-Encoding: gzip")
                        .status())
                .isEqualTo(413);
    }

    private static ExportMetricsServiceRequest rowsCounterExport(String instance, int value) {
        return ofProcess(instance, counter("rows", CUMULATIVE, value));
    }

    private String scrapeValue(String prefix) {
        try {
            return scene.scrapeSamples(prefix).get(0).replaceFirst(".* ", "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Reply send(ExportMetricsServiceRequest request, String... headers) throws IOException {
        return server.request(
                "POST",
                "/v1/metrics",
                request.toByteArray(),
                Stream.concat(Stream.of(PROTOBUF), Stream.of(headers)).toArray(String[]::new));
    }

    private ExportMetricsPartialSuccess export(ExportMetricsServiceRequest request, String... headers)
            throws IOException {
        Reply reply = send(request, headers);
        assertThat(reply.status()).as(reply.toString()).isEqualTo(200);
        return ExportMetricsServiceResponse.parseFrom(reply.body()).getPartialSuccess();
    }

    /** Sends an export that must succeed completely, and returns its hint header, or an empty string. */
    private String exportAndReadHint(ExportMetricsServiceRequest request, String... headers) throws IOException {
        Reply reply = send(request, headers);
        assertThat(reply.status()).as(reply.toString()).isEqualTo(200);
        assertThat(ExportMetricsServiceResponse.parseFrom(reply.body()).hasPartialSuccess())
                .isFalse();
        return reply.header("Quorumgate-Hint");
    }
}
