package dev.quorumgate.metrics.parse.text;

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
public final class SeriesParser<F extends SampleFamily> {
    /** The label count from which duplicates are detected with a set, to avoid quadratic time. */
    private static final int FEW_LABELS = 16;

    private final TextScanner scanner;
    private final TextStrings strings;
    private final SampleFamilies<F> families;

    private final List<Label> labels = new ArrayList<>();
    private final Set<String> manyNames = new HashSet<>();
    private @Nullable F family;
    private SamplePart part = SamplePart.VALUE;
    private boolean separated;
    private double bound;

    public SeriesParser(TextScanner scanner, TextStrings strings, SampleFamilies<F> families) {
        this.scanner = scanner;
        this.strings = strings;
        this.families = families;
    }

    /** Reads the metric name and labels, and returns the sample's family. */
    public F read() throws MalformedPushException {
        labels.clear();
        manyNames.clear();
        family = null;
        separated = false;
        bound = Double.NaN;
        if (scanner.peek() != '{') {
            Token name = strings.readMetricName();
            if (name.isEmpty()) {
                throw noName();
            }
            setName(strings.metricName(name));
            scanner.skipBlanks();
        }
        if (scanner.peek() == '{') {
            readBraces(family == null);
        }
        if (family == null) {
            throw noName();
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

    public SamplePart part() {
        return part;
    }

    private void readBraces(boolean nameInside) throws MalformedPushException {
        scanner.skip();
        scanner.skipBlanks();
        while (scanner.peek() != '}') {
            Token token = strings.readLabelName();
            if (token.isEmpty()) {
                throw scanner.error("invalid label name for metric " + quotedName(), ErrorHints.PLAIN_NAMES);
            }
            scanner.skipBlanks();
            if (scanner.peek() == '=') {
                readLabel(token);
            } else if (nameInside) {
                readNameInside(token);
            } else {
                throw scanner.error("expected '=' after label name, found " + quotedByte(), ErrorHints.PLAIN_NAMES);
            }
            if (scanner.peek() == ',') {
                scanner.skip();
                scanner.skipBlanks();
            }
        }
        if (family == null) {
            throw noName();
        }
        scanner.skip();
        scanner.skipBlanks();
    }

    /**
     * Uses a token inside the braces as the metric name. Only then is the type known, so an earlier {@code le} or
     * {@code quantile} label may become the bound.
     */
    private void readNameInside(Token token) throws MalformedPushException {
        if (family != null) {
            throw scanner.error("multiple metric names for metric " + quotedName());
        }
        if (!atLabelEnd()) {
            throw scanner.error("unexpected end of metric name " + quotedByte(), ErrorHints.afterName(scanner.peek()));
        }
        setName(strings.metricName(token));
        for (Label label : labels) {
            if (isSeparator(label.name())) {
                labels.remove(label);
                separate(label);
                return;
            }
        }
    }

    /** Reads a label's value, and stops at the following comma or closing brace. */
    private void readLabel(Token nameToken) throws MalformedPushException {
        if (nameToken.is("__name__")) {
            throw scanner.error(
                    "label name \"__name__\" is reserved", "write the name of the metric before the braces");
        }
        String name = strings.labelName(nameToken);
        boolean separates = isSeparator(name);
        if (separates ? separated : isTaken(name)) {
            throw scanner.error(
                    "duplicate label names for metric " + quotedName(),
                    "the label " + GoQuote.quote(name) + " occurs twice");
        }
        scanner.skip();
        Token valueToken = strings.readLabelValue();
        String value = valueToken.text();
        if (value == null) {
            throw scanner.error("invalid label value ", valueToken, "label values are UTF-8");
        }
        Label label = scanner.memory().label(name, value);
        if (separates) {
            separate(label);
        } else {
            labels.add(label);
        }
        scanner.skipBlanks();
        if (!atLabelEnd()) {
            throw scanner.error(
                    "unexpected end of label value " + GoQuote.quote(value),
                    "a comma or the closing brace must follow; a quote inside a value is written \\\"");
        }
    }

    private boolean isTaken(String name) {
        if (labels.size() < FEW_LABELS) {
            for (Label label : labels) {
                if (label.name().equals(name)) {
                    return true;
                }
            }
            return false;
        }
        if (manyNames.isEmpty()) {
            labels.forEach(label -> manyNames.add(label.name()));
        }
        return !manyNames.add(name);
    }

    private boolean isSeparator(String labelName) {
        return family != null && labelName.equals(family.samples().separator());
    }

    private void separate(Label label) throws MalformedPushException {
        byte[] value = label.value().getBytes(StandardCharsets.UTF_8);
        try {
            bound = DecimalParser.parse(value, 0, value.length);
        } catch (NotAFloatException e) {
            throw scanner.error(
                    "expected float as value for '" + label.name() + "' label, got "
                            + GoQuote.quote(value, 0, value.length),
                    ErrorHints.insteadOfNumber(label.value(), false));
        }
        separated = true;
    }

    private void setName(String name) throws MalformedPushException {
        family = families.of(name);
        part = family.partOf(name);
    }

    private boolean atLabelEnd() throws MalformedPushException {
        return scanner.peek() == ',' || scanner.peek() == '}';
    }

    private String quotedName() {
        return GoQuote.quote(family == null ? "" : family.name());
    }

    private String quotedByte() throws MalformedPushException {
        return GoQuote.quoteByte(scanner.peek());
    }

    private MalformedPushException noName() {
        return scanner.noName("invalid metric name");
    }
}
