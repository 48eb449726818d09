package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.Label;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses the metric name and labels of a sample line, in text format 0.0.4 and OpenMetrics. The name may be before or
 * inside the braces. An instance is reused for all lines, so its results are valid only until the next line is read.
 *
 * <p>A line without a name is rejected, whereas the Pushgateway adds it to the previous family.
 */
public final class SeriesParser<F extends SampleFamilyBuilder> {
    /** The label count from which duplicates are detected with a set, to avoid quadratic time. */
    private static final int LINEAR_SEARCH_MAX = 16;

    private final TextScanner scanner;
    private final TextElementReader elements;
    private final FamilyResolver<F> families;

    private final List<Label> labels = new ArrayList<>();
    private final Set<String> seenLabelNames = new HashSet<>();
    private @Nullable F family;
    private SamplePart part = SamplePart.VALUE;
    private boolean hasBound;
    private double bound;

    public SeriesParser(TextScanner scanner, TextElementReader elements, FamilyResolver<F> families) {
        this.scanner = scanner;
        this.elements = elements;
        this.families = families;
    }

    /** Reads the metric name and labels, and returns the sample's family. */
    public F read() throws MalformedPushException {
        scanner.memory().chargeSeries(scanner.lineLength());
        labels.clear();
        seenLabelNames.clear();
        family = null;
        hasBound = false;
        bound = Double.NaN;
        if (scanner.peek() != '{') {
            Token name = elements.readMetricName();
            if (name.isEmpty()) {
                throw missingNameError();
            }
            selectFamily(elements.toMetricName(name));
            scanner.skipWhitespace();
        }
        if (scanner.peek() == '{') {
            readLabelSet(family == null);
        }
        if (family == null) {
            throw missingNameError();
        }
        return family;
    }

    /** Returns the sample's labels, without a histogram's {@code le} or a summary's {@code quantile} label. */
    public List<Label> labels() {
        return labels;
    }

    /**
     * Returns the value of a histogram's {@code le} or a summary's {@code quantile} label, or NaN if the label is
     * absent.
     */
    public double bound() {
        return bound;
    }

    public SamplePart samplePart() {
        return part;
    }

    private void readLabelSet(boolean expectsName) throws MalformedPushException {
        scanner.skipByte();
        scanner.skipWhitespace();
        while (scanner.peek() != '}') {
            Token token = elements.readLabelName();
            if (token.isEmpty()) {
                throw scanner.newError(
                        Reason.of("invalid label name for metric %s", quotedName()), ErrorHints.PLAIN_NAMES);
            }
            scanner.skipWhitespace();
            if (scanner.peek() == '=') {
                readLabel(token);
            } else if (expectsName) {
                readNameInBraces(token);
            } else {
                throw scanner.newError(
                        Reason.of("expected '=' after label name, found %s", quoteCurrentByte()),
                        ErrorHints.PLAIN_NAMES);
            }
            if (scanner.peek() == ',') {
                scanner.skipByte();
                scanner.skipWhitespace();
            }
        }
        if (family == null) {
            throw missingNameError();
        }
        scanner.skipByte();
        scanner.skipWhitespace();
    }

    /**
     * Uses a token inside the braces as the metric name. Only then is the type known, so an earlier {@code le} or
     * {@code quantile} label may become the bound.
     */
    private void readNameInBraces(Token token) throws MalformedPushException {
        if (family != null) {
            throw scanner.newError(Reason.of("multiple metric names for metric %s", quotedName()));
        }
        if (!isAtLabelEnd()) {
            throw scanner.newError(
                    Reason.of("unexpected end of metric name %s", quoteCurrentByte()),
                    ErrorHints.forByteAfterName(scanner.peek()));
        }
        selectFamily(elements.toMetricName(token));
        for (Label label : labels) {
            if (isBoundLabel(label.name())) {
                labels.remove(label);
                parseBound(label);
                return;
            }
        }
    }

    /** Reads a label's value, and stops at the following comma or closing brace. */
    private void readLabel(Token nameToken) throws MalformedPushException {
        if (nameToken.contentEquals("__name__")) {
            throw scanner.newError(
                    Reason.of("label name \"__name__\" is reserved"),
                    Reason.of("write the name of the metric before the braces"));
        }
        String name = elements.toLabelName(nameToken);
        boolean isBound = isBoundLabel(name);
        if (isBound ? hasBound : isDuplicateLabel(name)) {
            throw scanner.newError(
                    Reason.of("duplicate label names for metric %s", quotedName()),
                    Reason.of("the label %s occurs twice", GoQuote.quote(name)));
        }
        scanner.skipByte();
        Token valueToken = elements.readLabelValue();
        String value = valueToken.decodeUtf8();
        if (value == null) {
            throw scanner.newError(Reason.of("invalid label value "), valueToken, Reason.of("label values are UTF-8"));
        }
        Label label = scanner.memory().internLabel(name, value);
        if (isBound) {
            parseBound(label);
        } else {
            labels.add(label);
        }
        scanner.skipWhitespace();
        if (!isAtLabelEnd()) {
            throw scanner.newError(
                    Reason.of("unexpected end of label value %s", GoQuote.quote(value)),
                    Reason.of("a comma or the closing brace must follow; a quote inside a value is written \\\""));
        }
    }

    private boolean isDuplicateLabel(String name) {
        if (labels.size() < LINEAR_SEARCH_MAX) {
            for (Label label : labels) {
                if (label.name().equals(name)) {
                    return true;
                }
            }
            return false;
        }
        if (seenLabelNames.isEmpty()) {
            labels.forEach(label -> seenLabelNames.add(label.name()));
        }
        return !seenLabelNames.add(name);
    }

    private boolean isBoundLabel(String labelName) {
        return family != null && labelName.equals(family.samples().boundLabelName());
    }

    private void parseBound(Label label) throws MalformedPushException {
        byte[] value = label.value().getBytes(StandardCharsets.UTF_8);
        try {
            bound = DecimalParser.parse(value, 0, value.length);
        } catch (NotAFloatException e) {
            throw scanner.newError(
                    Reason.of(
                            "expected float as value for '%s' label, got %s",
                            label.name(), GoQuote.quote(value, 0, value.length)),
                    ErrorHints.forInvalidNumber(label.value(), false));
        }
        hasBound = true;
    }

    private void selectFamily(String name) throws MalformedPushException {
        family = families.resolveFamily(name);
        part = family.classifySample(name);
    }

    private boolean isAtLabelEnd() throws MalformedPushException {
        return scanner.peek() == ',' || scanner.peek() == '}';
    }

    private String quotedName() {
        return GoQuote.quote(family == null ? "" : family.name());
    }

    private String quoteCurrentByte() throws MalformedPushException {
        return GoQuote.quoteByte(scanner.peek());
    }

    private MalformedPushException missingNameError() {
        return scanner.missingNameError();
    }
}
