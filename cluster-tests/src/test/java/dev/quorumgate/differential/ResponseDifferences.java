package dev.quorumgate.differential;

import static dev.quorumgate.differential.ComparedAspect.ALLOW;
import static dev.quorumgate.differential.ComparedAspect.BODY;
import static dev.quorumgate.differential.ComparedAspect.CONTENT_ENCODING;
import static dev.quorumgate.differential.ComparedAspect.CONTENT_TYPE;
import static dev.quorumgate.differential.ComparedAspect.STATUS;

import com.google.gson.JsonObject;
import com.google.protobuf.UnknownFieldSet;
import dev.quorumgate.differential.wire.ProtobufFamilies;
import dev.quorumgate.differential.wire.Reply;
import dev.quorumgate.differential.wire.Request;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Gauge;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The known differences in responses to requests other than pushes. */
final class ResponseDifferences {
    private static final Request JSON = Request.of("GET", "/api/v1/metrics");
    private static final Request PROTOBUF = Request.of(
            "GET",
            "/metrics",
            "Accept: application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited");

    static final List<KnownDifference> TABLE = List.of(
            new KnownDifference(
                    "HEAD",
                    "`HEAD /metrics`",
                    "load balancers and people send it",
                    Set.of(STATUS, ALLOW, BODY, CONTENT_TYPE),
                    step -> step.request().method().equals("HEAD")
                            && step.pushgateway().status() == 405
                            && (step.quorumgate().status() == 200
                                    || step.request().target().contains("collect")),
                    GatewayMode.DEFAULT,
                    List.of(Request.of("HEAD", "/metrics"))),
            new KnownDifference(
                    "an unknown value of collect[]",
                    "`collect[]` parameter",
                    "a typing mistake should not look like a scrape without metrics",
                    Set.of(STATUS),
                    step -> step.request().target().matches(".*[?&]collect(\\[]|%5B%5D)=x")
                            && step.pushgatewayAccepts()
                            && step.quorumgate().status() == 400,
                    GatewayMode.DEFAULT,
                    List.of(Request.of("GET", "/metrics?collect[]=x"))),
            new KnownDifference(
                    "gauge histograms in JSON",
                    "Gauge histograms in `/api/v1`",
                    "scrapes and the API should show everything that was pushed",
                    Set.of(BODY),
                    step -> hasOnlyKnownJsonDifferences(step)
                            && step.pushgateway().text().contains("GAUGE_HISTOGRAM"),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/a", "# TYPE h gaugehistogram\nh_count 1\n"), JSON)),
            new KnownDifference(
                    "a family without metrics in JSON",
                    "A protobuf family without metrics",
                    "the family is not stored",
                    Set.of(BODY),
                    step -> hasOnlyKnownJsonDifferences(step)
                            && step.pushgateway().text().contains("\"metrics\":[]"),
                    GatewayMode.DEFAULT,
                    List.of(
                            ProtobufFamilies.pushRequest(
                                    MetricFamily.newBuilder().setName("m").build()),
                            JSON)),
            new KnownDifference(
                    "two values of a metric in JSON",
                    "A protobuf metric with values of several types",
                    "the value that fits the type of the family counts, as in a scrape",
                    Set.of(BODY),
                    step -> hasOnlyKnownJsonDifferences(step)
                            && !ambiguousFamilyNames(step).isEmpty(),
                    GatewayMode.DEFAULT,
                    List.of(
                            ProtobufFamilies.pushRequest(MetricFamily.newBuilder()
                                    .setName("m")
                                    .setType(MetricType.COUNTER)
                                    .addMetric(Metric.newBuilder()
                                            .setGauge(Gauge.newBuilder().setValue(7))
                                            .setCounter(Counter.newBuilder().setValue(1)))
                                    .build()),
                            JSON)),
            new KnownDifference(
                    "unknown fields, with escaped names",
                    "Unknown protobuf fields",
                    "scrapes should show everything that was pushed",
                    Set.of(BODY),
                    BodyComparison::matchesExceptUnknownFields,
                    GatewayMode.UTF8_NAMES,
                    List.of(
                            ProtobufFamilies.pushRequest(MetricFamily.newBuilder()
                                    .setName("m")
                                    .setType(MetricType.GAUGE)
                                    .addMetric(Metric.newBuilder()
                                            .addLabel(LabelPair.newBuilder()
                                                    .setName("caf\u00e9")
                                                    .setValue("1"))
                                            .setGauge(Gauge.newBuilder().setValue(7))
                                            .setUnknownFields(UnknownFieldSet.newBuilder()
                                                    .addField(
                                                            99,
                                                            UnknownFieldSet.Field.newBuilder()
                                                                    .addVarint(1)
                                                                    .build())
                                                    .build()))
                                    .build()),
                            PROTOBUF)),
            new KnownDifference(
                    "labels that escaping makes equal",
                    "Names that collide after escaping",
                    "a scraper would refuse the scrape, or drop one of them at random",
                    Set.of(BODY),
                    BodyComparison::matchesExceptDuplicateLabels,
                    GatewayMode.UTF8_NAMES,
                    List.of(Request.put("/metrics/job/a/U__a_2e_b/1/a%20b/2", "m 1\n"), PROTOBUF)),
            new KnownDifference(
                    "GZIP in capitals",
                    "Uppercase `Accept-Encoding` values",
                    "its values are case-insensitive",
                    Set.of(CONTENT_ENCODING),
                    step -> step.request()
                                    .header("Accept-Encoding")
                                    .filter(value -> value.contains("GZIP"))
                                    .isPresent()
                            && step.quorumgate().header("Content-Encoding").equals("gzip"),
                    GatewayMode.DEFAULT,
                    List.of(Request.of("GET", "/metrics", "Accept-Encoding: GZIP"))));

    private ResponseDifferences() {}

    /**
     * Returns whether the step queries all groups, and the JSON responses differ only in families with a known
     * difference.
     */
    private static boolean hasOnlyKnownJsonDifferences(SequenceStep step) {
        Set<String> ambiguous = ambiguousFamilyNames(step);
        return step.rawPath().equals(JSON.target())
                && step.quorumgate().status() == 200
                && BodyComparison.isSameJsonExcept(
                        (name, family) -> ambiguous.contains(name) || isKnownToDiffer(family), step);
    }

    private static boolean isKnownToDiffer(JsonObject family) {
        return family.get("type").getAsString().equals("GAUGE_HISTOGRAM")
                || (family.has("metrics") && family.getAsJsonArray("metrics").isEmpty());
    }

    /**
     * Returns the names of the pushed families in which a metric has values of several types, decoded as in
     * {@link Reply#text}.
     */
    private static Set<String> ambiguousFamilyNames(SequenceStep step) {
        return step.requests()
                .flatMap(each -> ProtobufFamilies.fromRequest(each).stream())
                .filter(ProtobufFamilies::hasMultiTypeMetric)
                .map(family -> family.getNameBytes().toString(StandardCharsets.ISO_8859_1))
                .collect(Collectors.toSet());
    }
}
