package dev.quorumgate.metrics.parse.openmetrics;

import dev.quorumgate.metrics.format.Decimals;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.parse.text.SeriesParser;
import dev.quorumgate.metrics.parse.text.TextScanner;
import dev.quorumgate.metrics.parse.text.TextStrings;

/**
 * Parses OpenMetrics sample lines: a name, labels, a value, an optional timestamp and an optional exemplar. See
 * OpenMetrics 1.0, "ABNF".
 */
final class OpenMetricsSample {
    private final TextScanner scanner;
    private final TextStrings strings;
    private final SeriesParser<OpenMetricsFamily> head;
    private final ExemplarReader exemplar;

    OpenMetricsSample(TextScanner scanner, TextStrings strings, OpenMetricsFamilies families) {
        this.scanner = scanner;
        this.strings = strings;
        this.head = new SeriesParser<>(scanner, strings, families);
        this.exemplar = new ExemplarReader(scanner, strings);
    }

    /** Reads a sample line, and adds the sample to its family. */
    void read() throws MalformedPushException {
        OpenMetricsFamily family = head.read();
        family.add(head.part(), head.labels(), head.bound(), strings.readFloat("value"));
        scanner.skipBlanks();
        if (!scanner.atLineEnd() && scanner.peek() != '#') {
            family.samples().setTimestamp(Decimals.format(strings.readTime()));
            scanner.skipBlanks();
        }
        if (!scanner.atLineEnd() && scanner.peek() == '#') {
            if (!family.type().takesExemplars(head.part())) {
                throw scanner.error(
                        "only totals of counters and buckets have exemplars, metric " + GoQuote.quote(family.name())
                                + " is of type " + family.type().word());
            }
            family.samples().attach(exemplar.read());
        }
        if (!scanner.atLineEnd()) {
            throw scanner.error("spurious string after the sample: ", scanner.readRestOfLine());
        }
    }
}
