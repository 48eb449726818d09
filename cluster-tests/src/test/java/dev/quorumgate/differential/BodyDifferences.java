package dev.quorumgate.differential;

import static dev.quorumgate.differential.Aspect.BODY;
import static dev.quorumgate.differential.Aspect.HELP;
import static dev.quorumgate.differential.Aspect.SHOWN;
import static dev.quorumgate.differential.Aspect.STATUS;

import com.google.protobuf.ByteString;
import dev.quorumgate.differential.wire.PushedMessages;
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
    private static final Set<Aspect> REFUSED = Set.of(STATUS, BODY, SHOWN);

    private static final Pattern NAME_WITH_A_QUOTE_IN_IT =
            Pattern.compile("(?m)(?:^|[{,\\s])[a-zA-Z_:][a-zA-Z0-9_:]*\"");

    private static final Pattern LABEL_BEFORE_A_NAME = Pattern.compile(
            "(?s)TYPE \\S+ \\w*(?:histogram|summary).*\\{[^{}\n]*=\\s*\"[^\n]*\"\\s*,\\s*\"[^\"\n]*\"\\s*[,}]");

    private static final Pattern COUNT_TWICE =
            Pattern.compile("(?s)(?:^|\n)\\s*([\\w:]+_count(?:\\{[^}]*\\})?)\\s(?:.*\n)?\\s*\\1\\s");

    private static final Pattern TYPE_BEHIND_PARTS = Pattern.compile(
            "(?s)(?:^|\n)\\s*([\\w:]+)_(?:sum|count|bucket)\\b.*\n\\s*#\\s*TYPE\\s+\\1\\s+(?i:summary|histogram)");

    /**
     * Matches the Pushgateway's parse errors for text format deviations that Quorumgate tolerates, such as CRLF line
     * endings.
     */
    private static final Pattern OF_SAVED_TEXT = Pattern.compile(
            "unexpected end of input stream|invalid metric name"
                    + "|second (HELP|TYPE) line for metric name|unknown metric type|expected integer as timestamp, got"
                    + "|invalid escape sequence|spurious string after timestamp|expected float as value, got \"([^\"]*\\\\r|[+-]nan)\"",
            Pattern.CASE_INSENSITIVE);

    static final List<KnownDifference> TABLE = List.of(
            new KnownDifference(
                    "text as editors save it",
                    "Common text format deviations",
                    "the meaning is clear, and Prometheus accepts most of it in a scrape",
                    REFUSED,
                    step -> step.pushgateway().text().startsWith("text format parsing error in line ")
                            && OF_SAVED_TEXT.matcher(step.pushgateway().text()).find(),
                    Mode.DEFAULT,
                    List.of(push("m 1 \r\nn 1"))),
            new KnownDifference(
                    "trailing blanks in a HELP text",
                    "Common text format deviations",
                    "they have no meaning",
                    Set.of(HELP, BODY),
                    step -> step.pushedTexts().anyMatch(text -> text.matches("(?s).*HELP[^\n]*[ \t\r]\n.*")),
                    Mode.DEFAULT,
                    List.of(push("# HELP m x \nm 1\n"))),
            new KnownDifference(
                    "the TYPE of a histogram after its samples",
                    "Common text format deviations",
                    "the Pushgateway stores the parts as separate metrics, and drops the type",
                    Set.of(SHOWN, HELP),
                    step -> step.pushgatewayAccepts() && hasLateType(step),
                    Mode.DEFAULT,
                    List.of(push("s_sum 1\ns_count 2\n# TYPE s summary\n"))),
            new KnownDifference(
                    "the TYPE of a histogram between its samples",
                    "Common text format deviations",
                    "the Pushgateway makes separate metrics of the earlier samples, and rejects their names",
                    REFUSED,
                    step -> step.pushgateway().text().contains("collides with previously collected")
                            && hasLateType(step),
                    Mode.DEFAULT,
                    List.of(push("s_sum 1\n# TYPE s summary\ns_count 2\n"))),
            new KnownDifference(
                    "an invalid bound before the TYPE of its histogram",
                    "Common text format deviations",
                    "the TYPE also applies to earlier samples",
                    REFUSED,
                    step -> step.quorumgateRefuses(400, "expected float as value for '") && hasLateType(step),
                    Mode.DEFAULT,
                    List.of(push("s_sum{quantile=\"x\"} 1\n# TYPE s summary\n"))),
            new KnownDifference(
                    "only a comment",
                    "The whole body is one comment",
                    "the push was meant to have several lines, of which none would be stored",
                    Set.of(STATUS, SHOWN),
                    step -> step.pushgatewayAccepts()
                            && step.quorumgateRefuses(400, "the two characters \\n where a line should end"),
                    Mode.DEFAULT,
                    List.of(push("# HELP m x\\n# TYPE m gauge\\nm 1\n"))),
            new KnownDifference(
                    "OpenMetrics without its content type",
                    "OpenMetrics bodies",
                    "the last line identifies the format",
                    Set.of(SHOWN),
                    step -> step.quorumgateAccepts()
                            && step.request().plainBody().strip().endsWith("# EOF"),
                    Mode.DEFAULT,
                    List.of(push("# TYPE m counter\nm_total 1\n# EOF\n"))),
            new KnownDifference(
                    "bucket or quantile given twice, in text",
                    "The same bucket or quantile twice",
                    "scrapers cannot read it",
                    REFUSED,
                    text(": second sample with '(le|quantile)' label "),
                    Mode.DEFAULT,
                    List.of(push("# TYPE s summary\ns{quantile=\"0.5\"} 1\ns{quantile=\"0.5\"} 2\n"))),
            new KnownDifference(
                    "bucket or quantile given twice, in protobuf",
                    "The same bucket or quantile twice",
                    "scrapers cannot read it",
                    REFUSED,
                    messages("metric .*: (second|two) .*(bucket|quantile|upper bound)"),
                    Mode.DEFAULT,
                    List.of(PushedMessages.request(histogram(Histogram.newBuilder()
                            .addBucket(Bucket.newBuilder().setUpperBound(1))
                            .addBucket(Bucket.newBuilder().setUpperBound(1)))))),
            new KnownDifference(
                    "an explicit le on a histogram",
                    "The same bucket or quantile twice",
                    "the text would have two labels with one name",
                    REFUSED,
                    step -> step.pushgatewayAccepts()
                            && (step.quorumgateRefuses(400, "must not have an explicit \"le\" label")
                                    || (step.bothTakeUnchecked() && bringsLeToHistogram(step))),
                    Mode.DEFAULT,
                    List.of(Request.put("/metrics/job/a/le/1", "# TYPE h histogram\nh_count 1\n"))),
            new KnownDifference(
                    "a count below zero, in text",
                    "Invalid histogram or summary counts",
                    "the Pushgateway turns them into numbers that nobody pushed",
                    REFUSED,
                    text(": (negative count|negative bucket|count|bucket).*"),
                    Mode.DEFAULT,
                    List.of(push("# TYPE s summary\ns_count -1\n"))),
            new KnownDifference(
                    "an inconsistent native histogram",
                    "Internally inconsistent native histograms",
                    "Prometheus would drop the whole scrape",
                    REFUSED,
                    messages("metric \"[^\"]*\" \\{.*\\}: "),
                    Mode.DEFAULT,
                    List.of(PushedMessages.request(nativeHistogram(9)))),
            new KnownDifference(
                    "a protobuf name that the text format cannot express",
                    "Protobuf with an empty name, an unknown type, or text that is not UTF-8",
                    "the line would be unreadable, or the scrape would end there",
                    REFUSED,
                    messages(
                            "invalid metric name |invalid label (name|value) |help text of metric |unknown metric type"),
                    Mode.DEFAULT,
                    List.of(PushedMessages.request(MetricFamily.newBuilder()
                            .setName("")
                            .setType(MetricType.UNTYPED)
                            .addMetric(Metric.newBuilder()
                                    .setUntyped(Untyped.newBuilder().setValue(1)))
                            .build()))),
            new KnownDifference(
                    "protobuf metrics of another type than their family",
                    "Protobuf metrics whose type differs from that of their family",
                    "the Pushgateway accepts them or not, depending on the order in which it compares groups",
                    REFUSED,
                    step -> step.isProtobuf()
                            && step.pushgatewayAccepts()
                            && (step.bothTakeUnchecked()
                                    ? PushedMessages.of(step.request()).stream().anyMatch(BodyDifferences::isMixed)
                                    : step.quorumgateRefuses(400, " is not a")
                                            && !step.quorumgateRefuses(400, " group {")),
                    Mode.DEFAULT,
                    List.of(PushedMessages.request(MetricFamily.newBuilder()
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
                            && step.pushedTexts()
                                    .anyMatch(text -> COUNT_TWICE
                                            .matcher(text.replace("{}", " "))
                                            .find()),
                    Mode.DEFAULT,
                    List.of(push("# TYPE h histogram\nh_count 0.5\nh_count 1\n"))),
            new KnownDifference(
                    "a HELP text that is not UTF-8",
                    "HELP text that is not valid UTF-8",
                    "Prometheus would drop the whole scrape",
                    REFUSED,
                    text(": help text of metric .* is not UTF-8: "),
                    Mode.DEFAULT,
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
                            && step.pushedTexts()
                                    .anyMatch(text ->
                                            LABEL_BEFORE_A_NAME.matcher(text).find()),
                    Mode.DEFAULT,
                    List.of(
                            push(
                                    "# TYPE m histogram\n# TYPE h histogram\nh_count{x=\"2\"} 2\nu{z=\"1\"} 1\n{y=\"2\",\"m\"} 1\n"))),
            new KnownDifference(
                    "a line without a name",
                    "A line without a metric name",
                    "the Pushgateway closes the connection, or adds the sample to the previous family",
                    REFUSED,
                    step -> step.request().plainBody().matches("(?s)(.*\n)?\\s*\\{.*")
                            && (step.quorumgateRefuses(400, ": invalid metric name\n")
                                    || step.quorumgateRefuses(400, ": invalid label name for metric \"\"")
                                    || (step.quorumgate().status() == 400
                                            && step.pushgateway().status() == 0)),
                    Mode.DEFAULT,
                    List.of(push("{} 1\n"))),
            new KnownDifference(
                    "a quote within a name",
                    "A partly quoted metric name",
                    "the quote is in the wrong place",
                    REFUSED,
                    step -> !step.isProtobuf()
                            && step.pushedTexts()
                                    .anyMatch(text -> NAME_WITH_A_QUOTE_IN_IT
                                            .matcher(text)
                                            .find())
                            && step.quorumgateRefuses(400, "text format parsing error in line "),
                    Mode.DEFAULT,
                    List.of(push("m{ab\"c\"=\"x\"} 1\n"))));

    private BodyDifferences() {}

    /** Returns whether any metric lacks a value of its family's type. */
    private static boolean isMixed(MetricFamily family) {
        return family.getMetricList().stream().anyMatch(metric -> switch (family.getType()) {
            case COUNTER -> !metric.hasCounter();
            case GAUGE -> !metric.hasGauge();
            case SUMMARY -> !metric.hasSummary();
            case UNTYPED -> !metric.hasUntyped();
            case HISTOGRAM, GAUGE_HISTOGRAM -> !metric.hasHistogram();
        });
    }

    private static boolean bringsLeToHistogram(Step step) {
        boolean grouped = step.decodedPath().matches("(?s).*/le(@base64)?/.*");
        String body = step.request().plainBody();
        return (grouped && body.toLowerCase(Locale.ROOT).contains("histogram"))
                || PushedMessages.of(step.request()).stream().anyMatch(family -> hasHistogram(family, grouped));
    }

    private static boolean hasHistogram(MetricFamily family, boolean grouped) {
        return family.getMetricList().stream()
                .anyMatch(metric -> metric.hasHistogram()
                        && (grouped
                                || metric.getLabelList().stream()
                                        .anyMatch(label -> label.getName().equals("le"))));
    }

    /** Matches steps in which Quorumgate rejects a text body with a parse error that matches the regular expression. */
    private static Predicate<Step> text(String words) {
        Pattern pattern = Pattern.compile("(?s)text format parsing error in line \\d+" + words + ".*");
        return step -> step.quorumgate().status() == 400
                && pattern.matcher(step.quorumgate().text()).matches();
    }

    /** Matches steps in which Quorumgate rejects a protobuf body with an error that matches the regular expression. */
    private static Predicate<Step> messages(String words) {
        Pattern pattern = Pattern.compile("(?s)(" + words + ").*");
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

    private static boolean hasLateType(Step step) {
        return step.pushedTexts().anyMatch(TYPE_BEHIND_PARTS.asPredicate());
    }
}
