package dev.quorumgate.differential;

import static dev.quorumgate.differential.ComparedAspect.BODY;
import static dev.quorumgate.differential.ComparedAspect.HELP;
import static dev.quorumgate.differential.ComparedAspect.SHOWN;
import static dev.quorumgate.differential.ComparedAspect.STATUS;

import com.google.protobuf.ByteString;
import dev.quorumgate.differential.wire.ProtobufFamilies;
import dev.quorumgate.differential.wire.Request;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.BucketSpan;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import dev.quorumgate.proto.client.Untyped;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The known differences from the Pushgateway in which push bodies are accepted. For example, Quorumgate rejects bodies
 * that scrapers cannot read.
 */
final class BodyDifferences {
    private static final Set<ComparedAspect> REJECTION_ASPECTS = Set.of(STATUS, BODY, SHOWN);

    private static final Pattern PARTLY_QUOTED_NAME = Pattern.compile("(?m)(?:^|[{,\\s])[a-zA-Z_:][a-zA-Z0-9_:]*\"");

    private static final Pattern LABEL_BEFORE_NAME = Pattern.compile(
            "(?s)TYPE \\S+ \\w*(?:histogram|summary).*\\{[^{}\n]*=\\s*\"[^\n]*\"\\s*,\\s*\"[^\"\n]*\"\\s*[,}]");

    private static final Pattern DUPLICATE_COUNT =
            Pattern.compile("(?s)(?:^|\n)\\s*([\\w:]+_count(?:\\{[^}]*\\})?)\\s(?:.*\n)?\\s*\\1\\s");

    private static final Pattern TYPE_AFTER_SAMPLES = Pattern.compile(
            "(?s)(?:^|\n)\\s*([\\w:]+)_(?:sum|count|bucket)\\b.*\n\\s*#\\s*TYPE\\s+\\1\\s+(?i:summary|histogram)");

    /**
     * Matches the Pushgateway's parse errors for text format deviations that Quorumgate tolerates, such as CRLF line
     * endings.
     */
    private static final Pattern TOLERATED_PARSE_ERROR = Pattern.compile(
            "unexpected end of input stream|invalid metric name"
                    + "|second (HELP|TYPE) line for metric name|unknown metric type|expected integer as timestamp, got"
                    + "|invalid escape sequence|spurious string after timestamp|expected float as value, got \"([^\"]*\\\\r|[+-]nan)\"",
            Pattern.CASE_INSENSITIVE);

    static final List<KnownDifference> TABLE = List.of(
            new KnownDifference(
                    "text as editors save it",
                    "Common text format deviations",
                    "the meaning is clear, and Prometheus accepts most of it in a scrape",
                    REJECTION_ASPECTS,
                    step -> step.pushgateway().text().startsWith("text format parsing error in line ")
                            && TOLERATED_PARSE_ERROR
                                    .matcher(step.pushgateway().text())
                                    .find(),
                    GatewayMode.DEFAULT,
                    List.of(push("m 1 \r\nn 1"))),
            new KnownDifference(
                    "trailing blanks in a HELP text",
                    "Common text format deviations",
                    "they have no meaning",
                    Set.of(HELP, BODY),
                    step -> step.pushedBodies().anyMatch(text -> text.matches("(?s).*HELP[^\n]*[ \t\r]\n.*")),
                    GatewayMode.DEFAULT,
                    List.of(push("# HELP m x \nm 1\n"))),
            new KnownDifference(
                    "the TYPE of a histogram after its samples",
                    "Common text format deviations",
                    "the Pushgateway stores the parts as separate metrics, and drops the type",
                    Set.of(SHOWN, HELP),
                    step -> step.pushgatewayAccepts() && hasTypeAfterSamples(step),
                    GatewayMode.DEFAULT,
                    List.of(push("s_sum 1\ns_count 2\n# TYPE s summary\n"))),
            new KnownDifference(
                    "the TYPE of a histogram between its samples",
                    "Common text format deviations",
                    "the Pushgateway makes separate metrics of the earlier samples, and rejects their names",
                    REJECTION_ASPECTS,
                    step -> step.pushgateway().text().contains("collides with previously collected")
                            && hasTypeAfterSamples(step),
                    GatewayMode.DEFAULT,
                    List.of(push("s_sum 1\n# TYPE s summary\ns_count 2\n"))),
            new KnownDifference(
                    "an invalid bound before the TYPE of its histogram",
                    "Common text format deviations",
                    "the TYPE also applies to earlier samples",
                    REJECTION_ASPECTS,
                    step -> step.quorumgateRejects(400, "expected float as value for '") && hasTypeAfterSamples(step),
                    GatewayMode.DEFAULT,
                    List.of(push("s_sum{quantile=\"x\"} 1\n# TYPE s summary\n"))),
            new KnownDifference(
                    "only a comment",
                    "The whole body is one comment",
                    "the push was meant to have several lines, of which none would be stored",
                    Set.of(STATUS, SHOWN),
                    step -> step.pushgatewayAccepts()
                            && step.quorumgateRejects(400, "the two characters \\n where a line should end"),
                    GatewayMode.DEFAULT,
                    List.of(push("# HELP m x\\n# TYPE m gauge\\nm 1\n"))),
            new KnownDifference(
                    "OpenMetrics without its content type",
                    "OpenMetrics bodies",
                    "the last line identifies the format",
                    Set.of(SHOWN),
                    step -> step.quorumgateAccepts()
                            && step.request().bodyText().strip().endsWith("# EOF"),
                    GatewayMode.DEFAULT,
                    List.of(push("# TYPE m counter\nm_total 1\n# EOF\n"))),
            new KnownDifference(
                    "bucket or quantile given twice, in text",
                    "The same bucket or quantile twice",
                    "scrapers cannot read it",
                    REJECTION_ASPECTS,
                    rejectsTextWith(": second sample with '(le|quantile)' label "),
                    GatewayMode.DEFAULT,
                    List.of(push("# TYPE s summary\ns{quantile=\"0.5\"} 1\ns{quantile=\"0.5\"} 2\n"))),
            new KnownDifference(
                    "bucket or quantile given twice, in protobuf",
                    "The same bucket or quantile twice",
                    "scrapers cannot read it",
                    REJECTION_ASPECTS,
                    rejectsProtobufWith("metric .*: (second|two) .*(bucket|quantile|upper bound)"),
                    GatewayMode.DEFAULT,
                    List.of(ProtobufFamilies.pushRequest(histogram(Histogram.newBuilder()
                            .addBucket(Bucket.newBuilder().setUpperBound(1))
                            .addBucket(Bucket.newBuilder().setUpperBound(1)))))),
            new KnownDifference(
                    "an explicit le on a histogram",
                    "The same bucket or quantile twice",
                    "the text would have two labels with one name",
                    REJECTION_ASPECTS,
                    step -> step.pushgatewayAccepts()
                            && (step.quorumgateRejects(400, "must not have an explicit \"le\" label")
                                    || (step.bothAcceptUnchecked() && addsLeLabelToHistogram(step))),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/a/le/1", "# TYPE h histogram\nh_count 1\n"))),
            new KnownDifference(
                    "a count below zero, in text",
                    "Invalid histogram or summary counts",
                    "the Pushgateway turns them into numbers that nobody pushed",
                    REJECTION_ASPECTS,
                    rejectsTextWith(": (negative count|negative bucket|count|bucket).*"),
                    GatewayMode.DEFAULT,
                    List.of(push("# TYPE s summary\ns_count -1\n"))),
            new KnownDifference(
                    "an inconsistent native histogram",
                    "Internally inconsistent native histograms",
                    "Prometheus would drop the whole scrape",
                    REJECTION_ASPECTS,
                    rejectsProtobufWith("metric \"[^\"]*\" \\{.*\\}: "),
                    GatewayMode.DEFAULT,
                    List.of(ProtobufFamilies.pushRequest(nativeHistogram(9)))),
            new KnownDifference(
                    "a protobuf name that the text format cannot express",
                    "Protobuf with an empty name, an unknown type, or text that is not UTF-8",
                    "the line would be unreadable, or the scrape would end there",
                    REJECTION_ASPECTS,
                    rejectsProtobufWith(
                            "invalid metric name |invalid label (name|value) |help text of metric |unknown metric type"),
                    GatewayMode.DEFAULT,
                    List.of(ProtobufFamilies.pushRequest(MetricFamily.newBuilder()
                            .setName("")
                            .setType(MetricType.UNTYPED)
                            .addMetric(Metric.newBuilder()
                                    .setUntyped(Untyped.newBuilder().setValue(1)))
                            .build()))),
            new KnownDifference(
                    "protobuf metrics of another type than their family",
                    "Protobuf metrics whose type differs from that of their family",
                    "the Pushgateway accepts them or not, depending on the order in which it compares groups",
                    REJECTION_ASPECTS,
                    step -> step.isProtobuf()
                            && step.pushgatewayAccepts()
                            && (step.bothAcceptUnchecked()
                                    ? ProtobufFamilies.fromRequest(step.request()).stream()
                                            .anyMatch(BodyDifferences::hasTypeMismatch)
                                    : step.quorumgateRejects(400, " is not a")
                                            && !step.quorumgateRejects(400, " group {")),
                    GatewayMode.DEFAULT,
                    List.of(ProtobufFamilies.pushRequest(MetricFamily.newBuilder()
                            .setName("h")
                            .setType(MetricType.GAUGE_HISTOGRAM)
                            .addMetric(Metric.newBuilder()
                                    .setUntyped(Untyped.newBuilder().setValue(1)))
                            .build()))),
            new KnownDifference(
                    "a count given twice",
                    "`_count` given twice",
                    "the last one counts, as for all other samples",
                    Set.of(SHOWN, BODY),
                    step -> step.quorumgateAccepts()
                            && step.pushgatewayAccepts()
                            && step.pushedBodies()
                                    .anyMatch(text -> DUPLICATE_COUNT
                                            .matcher(text.replace("{}", " "))
                                            .find()),
                    GatewayMode.DEFAULT,
                    List.of(push("# TYPE h histogram\nh_count 0.5\nh_count 1\n"))),
            new KnownDifference(
                    "a HELP text that is not UTF-8",
                    "HELP text that is not valid UTF-8",
                    "Prometheus would drop the whole scrape",
                    REJECTION_ASPECTS,
                    rejectsTextWith(": help text of metric .* is not UTF-8: "),
                    GatewayMode.DEFAULT,
                    List.of(new Request(
                            "PUT",
                            "/metrics/job/a",
                            List.of(),
                            ByteString.copyFrom("# HELP m \u00fc\nm 1\n", StandardCharsets.ISO_8859_1)))),
            new KnownDifference(
                    "a label before a quoted name",
                    "A label before the quoted name of a summary or histogram",
                    "the Pushgateway adds it to an earlier series with the same labels",
                    Set.of(SHOWN, BODY),
                    step -> step.quorumgateAccepts()
                            && step.pushgatewayAccepts()
                            && step.pushedBodies()
                                    .anyMatch(text ->
                                            LABEL_BEFORE_NAME.matcher(text).find()),
                    GatewayMode.DEFAULT,
                    List.of(
                            push(
                                    "# TYPE m histogram\n# TYPE h histogram\nh_count{x=\"2\"} 2\nu{z=\"1\"} 1\n{y=\"2\",\"m\"} 1\n"))),
            new KnownDifference(
                    "a line without a name",
                    "A line without a metric name",
                    "the Pushgateway closes the connection, or adds the sample to the previous family",
                    REJECTION_ASPECTS,
                    step -> step.request().bodyText().matches("(?s)(.*\n)?\\s*\\{.*")
                            && (step.quorumgateRejects(400, ": invalid metric name\n")
                                    || step.quorumgateRejects(400, ": invalid label name for metric \"\"")
                                    || (step.quorumgate().status() == 400
                                            && step.pushgateway().status() == 0)),
                    GatewayMode.DEFAULT,
                    List.of(push("{} 1\n"))),
            new KnownDifference(
                    "a quote within a name",
                    "A partly quoted metric name",
                    "the quote is in the wrong place",
                    REJECTION_ASPECTS,
                    step -> !step.isProtobuf()
                            && step.pushedBodies()
                                    .anyMatch(text ->
                                            PARTLY_QUOTED_NAME.matcher(text).find())
                            && step.quorumgateRejects(400, "text format parsing error in line "),
                    GatewayMode.DEFAULT,
                    List.of(push("m{ab\"c\"=\"x\"} 1\n"))));

    private BodyDifferences() {}

    /** Returns whether any metric lacks a value of its family's type. */
    private static boolean hasTypeMismatch(MetricFamily family) {
        return family.getMetricList().stream().anyMatch(metric -> switch (family.getType()) {
            case COUNTER -> !metric.hasCounter();
            case GAUGE -> !metric.hasGauge();
            case SUMMARY -> !metric.hasSummary();
            case UNTYPED -> !metric.hasUntyped();
            case HISTOGRAM, GAUGE_HISTOGRAM -> !metric.hasHistogram();
        });
    }

    private static boolean addsLeLabelToHistogram(SequenceStep step) {
        boolean isLeInGroupingKey = step.decodedPath().matches("(?s).*/le(@base64)?/.*");
        String body = step.request().bodyText();
        return (isLeInGroupingKey && body.toLowerCase(Locale.ROOT).contains("histogram"))
                || ProtobufFamilies.fromRequest(step.request()).stream()
                        .anyMatch(family -> hasHistogramWithLeLabel(family, isLeInGroupingKey));
    }

    private static boolean hasHistogramWithLeLabel(MetricFamily family, boolean isLeInGroupingKey) {
        return family.getMetricList().stream()
                .anyMatch(metric -> metric.hasHistogram()
                        && (isLeInGroupingKey
                                || metric.getLabelList().stream()
                                        .anyMatch(label -> label.getName().equals("le"))));
    }

    /** Matches steps in which Quorumgate rejects a text body with a parse error that matches the regular expression. */
    private static Predicate<SequenceStep> rejectsTextWith(String errorRegex) {
        Pattern pattern = Pattern.compile("(?s)text format parsing error in line \\d+" + errorRegex + ".*");
        return step -> step.quorumgate().status() == 400
                && pattern.matcher(step.quorumgate().text()).matches();
    }

    /** Matches steps in which Quorumgate rejects a protobuf body with an error that matches the regular expression. */
    private static Predicate<SequenceStep> rejectsProtobufWith(String errorRegex) {
        Pattern pattern = Pattern.compile("(?s)(" + errorRegex + ").*");
        return step -> step.isProtobuf()
                && step.quorumgate().status() == 400
                && pattern.matcher(step.quorumgate().text()).matches();
    }

    private static Request push(String text) {
        return Request.put("/metrics/job/a", text);
    }

    private static MetricFamily nativeHistogram(int schema) {
        return histogram(Histogram.newBuilder()
                .setSchema(schema)
                .setSampleCount(1)
                .addPositiveSpan(BucketSpan.newBuilder().setLength(1))
                .addPositiveDelta(1));
    }

    private static MetricFamily histogram(Histogram.Builder histogram) {
        return MetricFamily.newBuilder()
                .setName("h")
                .setType(MetricType.HISTOGRAM)
                .addMetric(Metric.newBuilder().setHistogram(histogram))
                .build();
    }

    private static boolean hasTypeAfterSamples(SequenceStep step) {
        return step.pushedBodies().anyMatch(TYPE_AFTER_SAMPLES.asPredicate());
    }
}
