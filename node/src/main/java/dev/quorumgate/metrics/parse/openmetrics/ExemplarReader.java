package dev.quorumgate.metrics.parse.openmetrics;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.parse.text.TextElementReader;
import dev.quorumgate.metrics.parse.text.TextScanner;
import dev.quorumgate.metrics.parse.text.Token;
import dev.quorumgate.metrics.parse.text.UnixSeconds;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.LabelPair;
import java.util.HashSet;
import java.util.Set;

/**
 * Parses the exemplar at the end of a sample line: labels, a value and an optional timestamp. See OpenMetrics 1.0,
 * "Exemplars".
 */
final class ExemplarReader {
    /** The maximum combined length of an exemplar's label names and values, in code points. */
    private static final int LABELS_LENGTH_MAX = 128;

    private final TextScanner scanner;
    private final TextElementReader elements;

    ExemplarReader(TextScanner scanner, TextElementReader elements) {
        this.scanner = scanner;
        this.elements = elements;
    }

    /** Reads an exemplar, starting at its {@code #}. The caller must check that the line ends afterwards. */
    Exemplar read() throws MalformedPushException {
        scanner.skipByte();
        scanner.skipWhitespace();
        if (scanner.peek() != '{') {
            throw scanner.newError(Reason.of("expected '{' at start of exemplar, found %s", quoteCurrentByte()));
        }
        Exemplar.Builder exemplar = Exemplar.newBuilder();
        readLabels(exemplar);
        exemplar.setValue(elements.readFloat("value of the exemplar"));
        scanner.skipWhitespace();
        if (!scanner.isAtLineEnd()) {
            exemplar.setTimestamp(UnixSeconds.toTimestamp(elements.readTimestamp()));
            scanner.skipWhitespace();
        }
        return exemplar.build();
    }

    private void readLabels(Exemplar.Builder exemplar) throws MalformedPushException {
        Set<String> seenNames = new HashSet<>();
        int length = 0;
        scanner.skipByte();
        scanner.skipWhitespace();
        while (scanner.peek() != '}') {
            LabelPair label = readLabel();
            length += countCodePoints(label.getName()) + countCodePoints(label.getValue());
            if (length > LABELS_LENGTH_MAX) {
                throw scanner.newError(
                        Reason.of("labels of the exemplar have more than %s characters", LABELS_LENGTH_MAX));
            }
            if (!seenNames.add(label.getName())) {
                throw scanner.newError(Reason.of("duplicate label names for the exemplar"));
            }
            exemplar.addLabel(label);
            scanner.skipWhitespace();
            if (scanner.peek() == ',') {
                scanner.skipByte();
                scanner.skipWhitespace();
            } else if (scanner.peek() != '}') {
                throw scanner.newError(Reason.of("unexpected end of label value %s", GoQuote.quote(label.getValue())));
            }
        }
        scanner.skipByte();
        scanner.skipWhitespace();
    }

    private LabelPair readLabel() throws MalformedPushException {
        Token nameToken = elements.readLabelName();
        if (nameToken.isEmpty()) {
            throw scanner.newError(Reason.of("invalid label name for the exemplar"));
        }
        String name = elements.toLabelName(nameToken);
        scanner.skipWhitespace();
        if (scanner.peek() != '=') {
            throw scanner.newError(Reason.of("expected '=' after label name, found %s", quoteCurrentByte()));
        }
        scanner.skipByte();
        Token valueToken = elements.readLabelValue();
        String value = valueToken.decodeUtf8();
        if (value == null) {
            throw scanner.newError(Reason.of("invalid label value "), valueToken);
        }
        Label label = scanner.memory().internLabel(name, value);
        return LabelPair.newBuilder()
                .setName(label.name())
                .setValue(label.value())
                .build();
    }

    private String quoteCurrentByte() throws MalformedPushException {
        return GoQuote.quoteByte(scanner.peek());
    }

    private static int countCodePoints(String text) {
        return text.codePointCount(0, text.length());
    }
}
