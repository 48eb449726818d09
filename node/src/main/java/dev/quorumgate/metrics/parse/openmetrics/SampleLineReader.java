package dev.quorumgate.metrics.parse.openmetrics;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.Decimals;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.parse.text.SeriesParser;
import dev.quorumgate.metrics.parse.text.TextElementReader;
import dev.quorumgate.metrics.parse.text.TextScanner;

/**
 * Parses OpenMetrics sample lines: a name, labels, a value, an optional timestamp and an optional exemplar. See
 * OpenMetrics 1.0, "ABNF".
 */
final class SampleLineReader {
    private final TextScanner scanner;
    private final TextElementReader elements;
    private final SeriesParser<OpenMetricsFamilyBuilder> series;
    private final ExemplarReader exemplarReader;

    SampleLineReader(TextScanner scanner, TextElementReader elements, OpenMetricsFamilies families) {
        this.scanner = scanner;
        this.elements = elements;
        this.series = new SeriesParser<>(scanner, elements, families);
        this.exemplarReader = new ExemplarReader(scanner, elements);
    }

    /** Reads a sample line, and adds the sample to its family. */
    void read() throws MalformedPushException {
        OpenMetricsFamilyBuilder family = series.read();
        family.addSample(series.samplePart(), series.labels(), series.bound(), elements.readFloat("value"));
        scanner.skipWhitespace();
        if (!scanner.isAtLineEnd() && scanner.peek() != '#') {
            family.samples().setTimestamp(Decimals.format(elements.readTimestamp()));
            scanner.skipWhitespace();
        }
        if (!scanner.isAtLineEnd() && scanner.peek() == '#') {
            if (!family.type().allowsExemplars(series.samplePart())) {
                throw scanner.newError(Reason.of(
                        "only totals of counters and buckets have exemplars, metric %s is of type %s",
                        GoQuote.quote(family.name()),
                        Reason.ofPublic(family.type().keyword())));
            }
            family.samples().attachExemplar(exemplarReader.read());
        }
        if (!scanner.isAtLineEnd()) {
            throw scanner.newError(Reason.of("spurious string after the sample: "), scanner.readRestOfLine());
        }
    }
}
