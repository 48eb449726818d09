package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.common.text.Reason;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Hints for common errors in push bodies, most of which originate in shell scripts. A hint is the last line of an error
 * message.
 */
public final class ErrorHints {
    private static final String DATA_BINARY = "curl -d drops the line feeds of a file, --data-binary keeps them";

    static final Reason COMMENT_ONLY_BODY =
            Reason.of("the whole body is one comment, so nothing would be stored; " + DATA_BINARY);

    static final Reason LITERAL_BACKSLASH_N = Reason.of("the body has the two characters \\n where a line should "
            + "end; printf 'a 1\\nb 2\\n' writes line feeds, echo does so only in some shells");

    static final Reason QUOTED_LINE =
            Reason.of("the whole line is in quotes, which echo in cmd.exe keeps; leave them out: echo NAME VALUE");

    static final Reason TYPES =
            Reason.of("types are counter, gauge, histogram, summary and untyped, with nothing after them");

    static final Reason NO_TIMESTAMP = Reason.of("nothing may follow the value, neither a comment nor a timestamp");

    public static final Reason PLAIN_NAMES = Reason.of(
            "plain names consist of letters, digits and underscores (metric names colons too), and do not start with a digit; others must be in quotes, as in {\"my-metric\",\"my-label\"=\"1\"} 1, and need --push.enable-utf8-names");

    static final Reason LABEL_VALUE = Reason.of("a label value must be in double quotes; "
            + "in a shell put the body between single quotes, or write each of its quotes as \\\"");

    public static final Reason UNKNOWN_ENCODING = Reason.of(
            "its Content-Encoding is unknown, so the body was not decoded; " + "gzip and snappy are supported");

    public static final Reason PROTOBUF_CONTENT_TYPE = Reason.of("it was read as text; protobuf needs Content-Type: "
            + "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited");

    /** Matches a number with thousands separators, such as 1,234,567.8, 1.234,5, 1'234 or the Indian 12,34,567. */
    private static final Pattern GROUPED_DIGITS =
            Pattern.compile("[+-]?[1-9][0-9]{0,2}(?<separator>[,.'_\u2019\u00A0\u2009\u202F])"
                    + "([0-9]{2,3}\\k<separator>)*[0-9]{3}((?!\\k<separator>)[.,][0-9]+)?");

    private static final int NUMBER_LENGTH_MAX = 64;

    private ErrorHints() {}

    /**
     * Returns a hint for a token that is not a valid number.
     *
     * @param isOnlyLine true if the body is a single line without a line feed
     */
    static Reason forInvalidNumber(String token, boolean isOnlyLine) {
        if (token.isEmpty()) {
            return Reason.of("there is no value; was a shell variable empty?");
        }
        if (token.endsWith("\\n")) {
            return LITERAL_BACKSLASH_N;
        }
        Optional<Reason> characterHint = forDigitSeparators(token).or(() -> ConfusableCharacters.findHint(token));
        if (characterHint.isPresent()) {
            return characterHint.get();
        }
        char first = token.charAt(0);
        if (first == '$') {
            return Reason.of("the shell does not expand variables inside single quotes");
        }
        if (first == '"') {
            return Reason.of("numbers must not be quoted");
        }
        if (isOnlyLine && token.matches("[+-]?[0-9.]+[A-Za-z_#].*")) {
            return Reason.of("are these several lines in one? " + DATA_BINARY);
        }
        if (first > '\u007F' && Character.isLetter(first)) {
            return PLAIN_NAMES; // this letter cut the name short
        }
        if (first == '{' || first == '_' || Character.isLetter(first) || token.matches("[+-]?[0-9].*")) {
            return Reason.of("values are decimal numbers such as 1, 0.5, 1e3, NaN, +Inf, -Inf, without a unit");
        }
        return PLAIN_NAMES;
    }

    /**
     * Returns a hint if a number has thousands separators or a decimal comma. An ambiguous comma gets both readings,
     * because the wrong advice would change the value by a factor of 1,000.
     */
    private static Optional<Reason> forDigitSeparators(String token) {
        if (token.length() > NUMBER_LENGTH_MAX) {
            return Optional.empty();
        }
        if (token.matches("[+-]?[1-9][0-9]{0,2},[0-9]{3}")) {
            return Optional.of(Reason.of(
                    "if the comma separates thousands, write %s; if it is a decimal comma, write %s",
                    token.replace(",", ""), token.replace(',', '.')));
        }
        Matcher grouped = GROUPED_DIGITS.matcher(token);
        if (grouped.matches()) {
            return Optional.of(Reason.of(
                    "numbers have no thousands separators, and the decimal separator is a point; write %s",
                    token.replace(grouped.group("separator"), "").replace(',', '.')));
        }
        return token.matches("[+-]?[0-9.]*,[0-9]+([eE][+-]?[0-9]+)?")
                ? Optional.of(
                        Reason.of("the decimal separator is a point, not a comma; LC_ALL=C makes programs write it"))
                : Optional.empty();
    }

    /** Returns a hint for a line that does not start with a metric name. */
    static Reason forMissingName(byte[] body, int offset, int end) {
        if (startsWith(body, offset, end, '-', 'e', ' ') || startsWith(body, offset, end, '-', 'e', 'n', ' ')) {
            return Reason.of("-e is part of the body, since echo takes no options in sh; use printf 'NAME VALUE\\n'");
        }
        if (startsWith(body, offset, end, 0x1F, 0x8B)) {
            return Reason.of("the body is compressed; set the header Content-Encoding: gzip");
        }
        if (startsWith(body, offset, end, '@')) {
            return Reason.of("is this the name of a file? curl reads it with --data-binary @FILE, not with --data-raw");
        }
        return Reason.of("a line is NAME VALUE or NAME{LABEL=\"VALUE\"} VALUE; comments start with #");
    }

    /** Returns a hint for an unexpected byte after a metric name in braces, which is empty if no hint applies. */
    static Reason forByteAfterName(byte next) {
        return next == ':'
                ? Reason.of("this looks like JSON; a line is NAME VALUE or NAME{LABEL=\"VALUE\"} VALUE")
                : Reason.NONE;
    }

    private static boolean startsWith(byte[] body, int offset, int end, int... prefix) {
        if (end - offset < prefix.length) {
            return false;
        }
        for (int i = 0; i < prefix.length; i++) {
            if ((body[offset + i] & 0xFF) != prefix[i]) {
                return false;
            }
        }
        return true;
    }
}
