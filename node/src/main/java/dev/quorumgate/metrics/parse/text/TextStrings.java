package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.Decimals;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import org.jspecify.annotations.Nullable;

/**
 * Reads the elements of lines: names of metrics and labels, label values, help texts and numbers. The syntax of a name is checked first,
 * and then whether the name is allowed.
 */
public final class TextStrings {
    private final TextScanner scanner;
    private final NameRules rules;

    /** Was checked already. Most lines repeat the name of the line before. */
    private @Nullable String lastMetricName;

    public TextStrings(TextScanner scanner, NameRules rules) {
        this.scanner = scanner;
        this.rules = rules;
    }

    /** Reads a metric name; the token is empty if there is none. */
    public Token readMetricName() throws MalformedPushException {
        return scanner.peek() == '"' ? readQuoted("metric name") : scanner.readPlainName(true);
    }

    /** Reads a label name; the token is empty if there is none. */
    public Token readLabelName() throws MalformedPushException {
        return scanner.peek() == '"' ? readQuoted("label name") : scanner.readPlainName(false);
    }

    /** Reads a label value and the blanks before it. */
    public Token readLabelValue() throws MalformedPushException {
        scanner.skipBlanks();
        if (scanner.peek() != '"') {
            throw scanner.error(
                    "expected '\"' at start of label value, found " + GoQuote.quoteByte(scanner.peek()),
                    ErrorHints.LABEL_VALUE);
        }
        return readQuoted("label value");
    }

    /** Reads the help text of a metric up to the line feed. */
    public String readHelp(String metricName) throws MalformedPushException {
        Token token = scanner.readEscaped('\n');
        String text = token.text();
        if (text == null) {
            throw scanner.error(
                    "help text of metric " + GoQuote.quote(metricName) + " is not UTF-8: " + token.quoted());
        }
        return text;
    }

    /** Reads a number up to the next blank or line feed. */
    public double readFloat(String what) throws MalformedPushException {
        Token token = scanner.readWord();
        try {
            return token.toFloat();
        } catch (NotAFloatException e) {
            throw scanner.noNumber("expected float as " + what + ", got ", token);
        }
    }

    /** Reads a time in Unix seconds. */
    public double readTime() throws MalformedPushException {
        double seconds = readFloat("timestamp");
        if (!UnixSeconds.fits(seconds)) {
            throw scanner.error("expected Unix seconds as timestamp, got " + Decimals.format(seconds));
        }
        return seconds;
    }

    /** The token as metric name. */
    public String metricName(Token token) throws MalformedPushException {
        if (lastMetricName != null && token.is(lastMetricName)) {
            return lastMetricName;
        }
        String name = token.text();
        if (name == null || !rules.allowsMetric(name)) {
            throw scanner.error("invalid metric name ", token, ErrorHints.PLAIN_NAMES);
        }
        lastMetricName = name;
        return name;
    }

    /** Notes an allowed name that the next lines probably have. */
    void expectMetricName(String name) {
        lastMetricName = name;
    }

    /** The token as label name. */
    public String labelName(Token token) throws MalformedPushException {
        String name = token.text();
        if (name == null || !rules.allowsLabel(name)) {
            throw scanner.error("invalid label name ", token, ErrorHints.PLAIN_NAMES);
        }
        return name;
    }

    private Token readQuoted(String kind) throws MalformedPushException {
        scanner.skip();
        Token text = scanner.readEscaped('"');
        if (scanner.atLineEnd()) {
            throw scanner.error(
                    kind + " " + text.quoted() + " contains unescaped new-line",
                    "a closing quote is missing, or a line feed that should be written \\n; a backslash before the quote is written twice");
        }
        scanner.skip();
        return text;
    }
}
