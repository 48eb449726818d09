package dev.quorumgate.clustertests.promises;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.TextFormat;
import dev.quorumgate.differential.wire.Request;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Scrapes a node's pushed series as normalized lines that can be compared between builds. Non-zero timestamps and run
 * durations are replaced by placeholders.
 */
final class PushedSeries {
    private static final String SCRAPE = "/metrics?collect[]=pushed";
    private static final String PROTOBUF =
            "Accept: application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited";
    private static final Pattern TIME = Pattern.compile("(?s)^((?:push|quorumgate)_\\w*time_seconds\\{.*) (?!0$)\\S+$");
    private static final Pattern DURATION = Pattern.compile("(?s)^(quorumgate_\\w*duration_seconds\\{.*) \\S+$");
    private static final Pattern BUILT_IN_METRIC_COMMENT = Pattern.compile("# \\w+ (push|quorumgate)_.*");
    private static final Pattern CREATED = Pattern.compile("created_timestamp \\{[^}]*}");

    private PushedSeries() {}

    static Set<String> scrape(Installation installation) throws IOException {
        Set<String> lines = new TreeSet<>();
        String text = installation.sendChecked(Request.of("GET", SCRAPE)).text();
        // A label may contain a carriage return.
        Stream.of(text.split("\n"))
                .filter(line -> !line.isEmpty())
                .filter(BUILT_IN_METRIC_COMMENT.asMatchPredicate().negate())
                .map(line -> TIME.matcher(line).replaceFirst("$1 TIME"))
                .map(line -> DURATION.matcher(line).replaceFirst("$1 DURATION"))
                .forEach(lines::add);
        if (text.contains(" histogram\n") || text.contains(" counter\n")) {
            addProtobufSeries(
                    installation
                            .sendChecked(Request.of("GET", SCRAPE, PROTOBUF))
                            .decompressedBody()
                            .newInput(),
                    lines);
        }
        return lines;
    }

    /**
     * Adds the counters and histograms of a protobuf scrape, because the text format lacks native buckets and
     * exemplars. Omits unknown fields, because totals store timestamps in an unknown field.
     */
    private static void addProtobufSeries(InputStream scrape, Set<String> lines) throws IOException {
        while (scrape.available() > 0) {
            MetricFamily family =
                    DiscardUnknownFieldsParser.wrap(MetricFamily.parser()).parseDelimitedFrom(scrape);
            for (Metric metric : family.getMetricList()) {
                if (metric.hasHistogram() || metric.hasCounter()) {
                    String message =
                            TextFormat.printer().emittingSingleLine(true).printToString(metric);
                    lines.add(family.getName() + " " + CREATED.matcher(message).replaceAll("created"));
                }
            }
        }
    }
}
