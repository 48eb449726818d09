package dev.quorumgate.differential;

import static dev.quorumgate.differential.ComparedAspect.BODY;
import static dev.quorumgate.differential.ComparedAspect.HELP;
import static dev.quorumgate.differential.ComparedAspect.SHOWN;
import static dev.quorumgate.differential.ComparedAspect.STATUS;

import dev.quorumgate.differential.wire.ProtobufFamilies;
import dev.quorumgate.differential.wire.Reply;
import dev.quorumgate.differential.wire.Request;
import dev.quorumgate.proto.client.Gauge;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import dev.quorumgate.proto.client.Untyped;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The known differences from the Pushgateway in how a push interacts with stored metrics. */
final class StateDifferences {
    static final List<KnownDifference> TABLE = List.of(
            new KnownDifference(
                    "a type that only some groups state",
                    "Only some pushes state the type of a counter or gauge",
                    "a script that adds a TYPE line could never push again while other groups have none",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> step.mode().checksConsistency()
                            && step.pushgateway().text().startsWith(ErrorMessageComparison.INCONSISTENT)
                            && step.pushgateway().text().contains(" is not a")
                            && step.quorumgateAccepts(),
                    GatewayMode.DEFAULT,
                    // The Pushgateway accepts one in six of these pushes, depending on its random comparison order.
                    withPushesToManyJobs(Request.put("/metrics/job/a", "# TYPE m gauge\nm 1\n"), "m 1\n")),
            new KnownDifference(
                    "the gateway's own metrics without a type",
                    "An untyped pushed metric shares its name with a gateway metric",
                    "the output of every exporter contains them",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> step.pushgateway()
                            .text()
                            .matches("(?s).*gathered metric family \\w+ has type UNTYPED but.*"),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/a", "process_open_fds 1\n"))),
            new KnownDifference(
                    "a refused push breaks scrapes",
                    "A push conflicts with other groups",
                    "the Pushgateway stores the times of a refused push even if they contradict other groups",
                    Set.of(STATUS, SHOWN, BODY),
                    step -> step.mode().checksConsistency()
                            && step.pushgatewayScrape().status() == 500
                            && step.quorumgateScrape().status() == 200
                            && step.quorumgate().status() == 400,
                    GatewayMode.DEFAULT,
                    List.of(
                            Request.put("/metrics/job/a", "m 1\n"),
                            Request.put("/metrics/job/a/instance@base64/=", "m 1\n"))),
            new KnownDifference(
                    "an unchecked push breaks scrapes",
                    "A conflicting push with the consistency check disabled",
                    "the series that was pushed first stays exposed",
                    Set.of(SHOWN),
                    step -> step.bothAcceptUnchecked()
                            && step.pushgatewayScrape().status() == 500
                            && step.quorumgateScrape().status() == 200,
                    GatewayMode.UNCHECKED,
                    List.of(
                            Request.put("/metrics/job/a", "# TYPE m gauge\nm 1\n"),
                            Request.put("/metrics/job/b", "# TYPE m counter\nm 1\n"))),
            new KnownDifference(
                    "two values of a metric beside another type",
                    "A protobuf metric with values of several types",
                    "the value that fits the type of the family counts, whatever other groups hold",
                    Set.of(SHOWN, BODY),
                    step -> !step.mode().checksConsistency()
                            && step.requests()
                                    .flatMap(each -> ProtobufFamilies.fromRequest(each).stream())
                                    .anyMatch(ProtobufFamilies::hasMultiTypeMetric)
                            && step.quorumgate().status() == step.pushgateway().status(),
                    GatewayMode.UNCHECKED,
                    List.of(
                            Request.put("/metrics/job/b", "# TYPE m gauge\nm 5\n"),
                            ProtobufFamilies.pushRequest(MetricFamily.newBuilder()
                                    .setName("m")
                                    .setType(MetricType.UNTYPED)
                                    .addMetric(Metric.newBuilder()
                                            .setGauge(Gauge.newBuilder().setValue(7))
                                            .setUntyped(Untyped.newBuilder().setValue(1)))
                                    .build()))),
            new KnownDifference(
                    "a gauge histogram beside another type",
                    "A push conflicts with other groups",
                    "scrapes of the Pushgateway end in the middle",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> hasGaugeHistogram(step)
                            && (step.bothAcceptUnchecked()
                                    || (isGaugeHistogramError(step.quorumgate())
                                            && (step.pushgatewayAccepts()
                                                    || step.pushgateway()
                                                            .text()
                                                            .startsWith(ErrorMessageComparison.INCONSISTENT)))),
                    GatewayMode.DEFAULT,
                    // The Pushgateway rejects one in six of these pushes, depending on its random comparison order.
                    withPushesToManyJobs(
                            Request.put("/metrics/job/a", "# TYPE m gauge_histogram\nm_count 1\n"), "m 1\n")),
            new KnownDifference(
                    "families of the Go runtime",
                    "`go_*` metrics",
                    "Quorumgate has no such families",
                    Set.of(STATUS, SHOWN, BODY),
                    step -> step.pushgateway().text().contains("gathered metric family go_")
                            || step.pushgateway().text().contains("metric \"go_"),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/a", "go_goroutines 1\n"))),
            new KnownDifference(
                    "families of Quorumgate",
                    "Metric names starting with `quorumgate_`",
                    "a pushed metric should not look like one of the gateway's",
                    Set.of(STATUS, SHOWN, BODY),
                    step -> step.request().bodyText().contains("quorumgate_")
                            && (step.bothAcceptUnchecked()
                                    || step.quorumgateRejects(400, ErrorMessageComparison.INCONSISTENT)),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/a", "quorumgate_x 1\n"))),
            new KnownDifference(
                    "a pushed failure time",
                    "`push_time_seconds` or `push_failure_time_seconds` in a push",
                    "the gateway sets these times",
                    Set.of(STATUS, SHOWN, BODY, HELP),
                    step -> step.pushedBodies().anyMatch(text -> text.contains("push_failure_time_seconds")),
                    GatewayMode.DEFAULT,
                    List.of(
                            Request.put("/metrics/job/a", "m 1\n"),
                            Request.put("/metrics/job/a", "push_failure_time_seconds 5\n"))),
            new KnownDifference(
                    "a family without metrics",
                    "A protobuf family without metrics",
                    "it is invisible, so it should not conflict with other pushes",
                    Set.of(STATUS, SHOWN, BODY),
                    step -> (step.pushgateway().status() == 400
                                    || step.pushgatewayScrape().status() == 500
                                    || step.request().method().equals("GET"))
                            && (step.quorumgate().status() == 200
                                    || step.pushgateway().text().contains(" collides with "))
                            && step.quorumgateScrape().status() == 200
                            && step.requests()
                                    .flatMap(each -> ProtobufFamilies.fromRequest(each).stream())
                                    .map(MetricFamily::getMetricCount)
                                    .anyMatch(count -> count == 0),
                    GatewayMode.DEFAULT,
                    List.of(
                            ProtobufFamilies.pushRequest(MetricFamily.newBuilder()
                                    .setName("h")
                                    .setType(MetricType.HISTOGRAM)
                                    .build()),
                            Request.put("/metrics/job/b", "h_count 1\n"))),
            new KnownDifference(
                    "mistakes within a push and conflicts with other groups",
                    "A push has several errors",
                    "a push is compared with other groups only if it is valid itself",
                    Set.of(BODY),
                    step -> step.pushgateway().text().startsWith(ErrorMessageComparison.INCONSISTENT)
                            && step.quorumgateRejects(400, ErrorMessageComparison.INCONSISTENT)
                            // The Pushgateway stops at a name collision if it finds that error first.
                            && (!step.quorumgateRejects(400, " group {")
                                    || step.pushgateway().text().contains(" collides with "))
                            && step.previousRequests().stream().anyMatch(Request::isPush),
                    GatewayMode.DEFAULT,
                    // The error that the Pushgateway reports depends on its random comparison order.
                    withPushesToManyJobs(Request.put("/metrics/job/a", "# TYPE m gauge\nm 1\n"), "m 1\nm 1\n")),
            new KnownDifference(
                    "an empty HELP",
                    "An empty HELP text in protobuf",
                    "it has no meaning",
                    Set.of(HELP),
                    step -> differingHelpLines(step).anyMatch(each -> isHelpEmptyInPushgateway(step, each))
                            && differingHelpLines(step)
                                    .allMatch(
                                            each -> isHelpEmptyInPushgateway(step, each) || wasHelpPushed(step, each)),
                    GatewayMode.DEFAULT,
                    List.of(ProtobufFamilies.pushRequest(MetricFamily.newBuilder()
                            .setName("m")
                            .setHelp("")
                            .setType(MetricType.UNTYPED)
                            .addMetric(Metric.newBuilder()
                                    .setUntyped(Untyped.newBuilder().setValue(1)))
                            .build()))),
            new KnownDifference(
                    "HELP texts that differ",
                    "HELP texts differ between groups",
                    "the same text each time",
                    Set.of(HELP),
                    step -> differingHelpLines(step).allMatch(each -> wasHelpPushed(step, each)),
                    GatewayMode.DEFAULT,
                    List.of(
                            Request.put("/metrics/job/a", "# HELP m one\nm 1\n"),
                            Request.put("/metrics/job/a", "m 1\n"))));

    private StateDifferences() {}

    /**
     * Returns the first request followed by pushes of one body to many jobs, so that the outcome does not depend on the
     * Pushgateway's random comparison order.
     */
    private static List<Request> withPushesToManyJobs(Request first, String body) {
        Stream<Request> pushes =
                Stream.of("bcdefghijkl".split("")).map(job -> Request.put("/metrics/job/" + job, body));
        return Stream.concat(Stream.of(first), pushes).toList();
    }

    private static Stream<Map.Entry<String, String>> differingHelpLines(SequenceStep step) {
        Map<String, String> pushgateway = step.pushgatewayScrape().helpLines();
        return step.quorumgateScrape().helpLines().entrySet().stream()
                .filter(each -> !each.getValue().equals(pushgateway.get(each.getKey())));
    }

    private static boolean isHelpEmptyInPushgateway(SequenceStep step, Map.Entry<String, String> quorumgateHelp) {
        String name = Pattern.quote(quorumgateHelp.getKey());
        return quorumgateHelp.getValue().isEmpty()
                && step.pushgatewayScrape()
                        .helpLines()
                        .getOrDefault(quorumgateHelp.getKey(), "")
                        .matches("# HELP (" + name + "|\"" + name + "\") ");
    }

    private static boolean wasHelpPushed(SequenceStep step, Map.Entry<String, String> quorumgateHelp) {
        return step.pushedBodies()
                .anyMatch(text ->
                        text.contains(quorumgateHelp.getKey()) && containsHelp(text, quorumgateHelp.getValue()));
    }

    private static boolean containsHelp(String text, String help) {
        return help.isEmpty() || stripEscapes(text).contains(stripEscapes(help.split(" ", 4)[3]));
    }

    /** Removes backslashes, quotes, newlines and the letter n, so that escaped and unescaped text compare equal. */
    private static String stripEscapes(String text) {
        return text.replaceAll("[\\\\\"n\\n]", "");
    }

    private static boolean isGaugeHistogramError(Reply refusal) {
        String text = refusal.text();
        return text.startsWith(ErrorMessageComparison.INCONSISTENT)
                && (text.contains("collides with")
                        || text.toLowerCase(Locale.ROOT).contains("gauge_histogram"));
    }

    private static boolean hasGaugeHistogram(SequenceStep step) {
        return step.requests()
                .anyMatch(request -> request.bodyText().matches("(?si).*TYPE\\s+\\S+\\s+gauge_?histogram.*")
                        || ProtobufFamilies.fromRequest(request).stream()
                                .anyMatch(each -> each.getType() == MetricType.GAUGE_HISTOGRAM));
    }
}
