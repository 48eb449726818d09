package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.Decimals;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import org.jspecify.annotations.Nullable;

/**
 * Reads the elements of text and OpenMetrics lines: metric names, label names, label values, help strings and numbers.
 * A name is first read as a token, and then validated against the {@link NameRules}.
 */
public final class TextElementReader {
    private final TextScanner scanner;
    private final NameRules rules;

    /** The most recently validated metric name, cached because most lines repeat the previous line's name. */
    private @Nullable String lastMetricName;

    public TextElementReader(TextScanner scanner, NameRules rules) {
        this.scanner = scanner;
        this.rules = rules;
    }

    /** Reads a quoted or unquoted metric name. Returns an empty token if the name is missing. */
    public Token readMetricName() throws MalformedPushException {
        return scanner.peek() == '"' ? readQuotedString("metric name") : scanner.readUnquotedName(true);
    }

    /** Reads a quoted or unquoted label name. Returns an empty token if the name is missing. */
    public Token readLabelName() throws MalformedPushException {
        return scanner.peek() == '"' ? readQuotedString("label name") : scanner.readUnquotedName(false);
    }

    /** Skips whitespace, and reads a quoted label value. */
    public Token readLabelValue() throws MalformedPushException {
        scanner.skipWhitespace();
        if (scanner.peek() != '"') {
            throw scanner.newError(
                    Reason.of("expected '\"' at start of label value, found %s", GoQuote.quoteByte(scanner.peek())),
                    ErrorHints.LABEL_VALUE);
        }
        return readQuotedString("label value");
    }

    /** Reads the rest of the line as a help string, which must be valid UTF-8. */
    public String readHelp(String metricName) throws MalformedPushException {
        Token token = scanner.readEscaped('\n');
        String text = token.decodeUtf8();
        if (text == null) {
            throw scanner.newError(Reason.of(
                    "help text of metric %s is not UTF-8: %s", GoQuote.quote(metricName), token.toQuotedString()));
        }
        return text;
    }

    /** Reads a float that extends to the next whitespace or the end of the line. */
    public double readFloat(String description) throws MalformedPushException {
        Token token = scanner.readWord();
        try {
            return token.toDouble();
        } catch (NotAFloatException e) {
            throw scanner.invalidNumberError(
                    Reason.of("expected float as %s, got ", Reason.ofPublic(description)), token);
        }
    }

    /** Reads a timestamp in Unix seconds. */
    public double readTimestamp() throws MalformedPushException {
        double seconds = readFloat("timestamp");
        if (!UnixSeconds.isInRange(seconds)) {
            throw scanner.newError(Reason.of("expected Unix seconds as timestamp, got %s", Decimals.format(seconds)));
        }
        return seconds;
    }

    /** Validates a token against the metric name rules, and returns the name. */
    public String toMetricName(Token token) throws MalformedPushException {
        if (lastMetricName != null && token.contentEquals(lastMetricName)) {
            return lastMetricName;
        }
        String name = token.decodeUtf8();
        if (name == null || !rules.isValidMetricName(name)) {
            throw scanner.newError(Reason.of("invalid metric name "), token, ErrorHints.PLAIN_NAMES);
        }
        lastMetricName = name;
        return name;
    }

    /** Caches an already validated metric name, which the following lines are likely to repeat. */
    void cacheMetricName(String name) {
        lastMetricName = name;
    }

    /** Validates a token against the label name rules, and returns the name. */
    public String toLabelName(Token token) throws MalformedPushException {
        String name = token.decodeUtf8();
        if (name == null || !rules.isValidLabelName(name)) {
            throw scanner.newError(Reason.of("invalid label name "), token, ErrorHints.PLAIN_NAMES);
        }
        return name;
    }

    private Token readQuotedString(String kind) throws MalformedPushException {
        scanner.skipByte();
        Token text = scanner.readEscaped('"');
        if (scanner.isAtLineEnd()) {
            throw scanner.newError(
                    Reason.of("%s %s contains unescaped new-line", Reason.ofPublic(kind), text.toQuotedString()),
                    Reason.of(
                            "a closing quote is missing, or a line feed that should be written \\n; a backslash before the quote is written twice"));
        }
        scanner.skipByte();
        return text;
    }
}
