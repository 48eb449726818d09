package dev.quorumgate.metrics.parse.openmetrics;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.parse.text.ErrorHints;
import dev.quorumgate.metrics.parse.text.TextElementReader;
import dev.quorumgate.metrics.parse.text.TextScanner;
import dev.quorumgate.metrics.parse.text.Token;
import java.util.Optional;

/**
 * Parses the TYPE, HELP and UNIT lines of OpenMetrics. Other lines that start with {@code #} are errors, because the
 * format has no comments. See OpenMetrics 1.0, "ABNF" and "MetricFamily".
 */
final class MetadataLineReader {
    private final TextScanner scanner;
    private final TextElementReader elements;
    private final OpenMetricsFamilies families;

    MetadataLineReader(TextScanner scanner, TextElementReader elements, OpenMetricsFamilies families) {
        this.scanner = scanner;
        this.elements = elements;
        this.families = families;
    }

    /** Reads a TYPE, HELP or UNIT line, and applies it to the family that it names. */
    void read() throws MalformedPushException {
        scanner.skipByte();
        scanner.skipWhitespace();
        Token keyword = scanner.readWord();
        if (keyword.contentEquals("TYPE")) {
            OpenMetricsFamilyBuilder family = readFamily();
            family.declareType(readType());
        } else if (keyword.contentEquals("HELP")) {
            OpenMetricsFamilyBuilder family = readFamily();
            family.setHelp(elements.readHelp(family.name()));
        } else if (keyword.contentEquals("UNIT")) {
            OpenMetricsFamilyBuilder family = readFamily();
            family.setUnit(readUnit());
        } else {
            throw scanner.newError(
                    Reason.of("expected TYPE, HELP or UNIT after '#', or EOF in the last line, got "), keyword);
        }
    }

    private OpenMetricsFamilyBuilder readFamily() throws MalformedPushException {
        scanner.skipWhitespace();
        Token token = elements.readMetricName();
        if (token.isEmpty() || !(scanner.isAtWhitespace() || scanner.isAtLineEnd())) {
            throw scanner.newError(Reason.of("invalid metric name in comment"), ErrorHints.PLAIN_NAMES);
        }
        OpenMetricsFamilyBuilder family = families.familyForMetadata(elements.toMetricName(token));
        scanner.skipWhitespace();
        return family;
    }

    private OpenMetricsType readType() throws MalformedPushException {
        Token token = scanner.readRestOfLine();
        Optional<OpenMetricsType> type = Optional.ofNullable(token.decodeUtf8()).flatMap(OpenMetricsType::of);
        if (type.isEmpty()) {
            throw scanner.newError(
                    Reason.of("unknown metric type "),
                    token,
                    Reason.of("types of OpenMetrics are %s", Reason.ofPublic(OpenMetricsType.formatKeywords())));
        }
        return type.get();
    }

    private String readUnit() throws MalformedPushException {
        Token token = scanner.readRestOfLine();
        String unit = token.decodeUtf8();
        if (unit == null) {
            throw scanner.newError(Reason.of("unit is not UTF-8: "), token);
        }
        return unit;
    }
}
