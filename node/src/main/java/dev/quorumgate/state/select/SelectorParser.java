package dev.quorumgate.state.select;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses label matchers in the syntax of PromQL: <code>job="x"</code>, <code>zone!~"eu-.*"</code>, separated by commas, with or
 * without braces. Strings are in double or single quotes with Go's escapes, or in backquotes.
 */
public final class SelectorParser {
    /** The name of the repeatable request parameter that contains matchers. */
    public static final String PARAMETER = "match";

    /** The pseudo-label that holds the metric name. */
    public static final String METRIC_NAME = "__name__";

    private static final Pattern BARE_METRIC_NAME = Pattern.compile("[A-Za-z_:][\\w:]*+");
    private static final int LENGTH_MAX = 10_000;

    private static final Pattern MATCHER_START = Pattern.compile("([A-Za-z_]\\w*+|\"[^\"]*+\")\\s*+(=|!=|!~)");

    private final String text;

    /** True when parsing a search query, in which values need no quotes. */
    private final boolean isSearch;

    private int position;

    private SelectorParser(String text, boolean isSearch) throws InvalidParameterException {
        if (text.length() > LENGTH_MAX) {
            throw new InvalidParameterException(
                    PARAMETER, text.length() + " characters of matchers; at most " + LENGTH_MAX + " are possible");
        }
        this.text = text;
        this.isSearch = isSearch;
    }

    /** A parsed search query: label matchers and lowercase search words. */
    public record Terms(GroupSelector selector, List<String> words) {}

    /**
     * Parses the matchers in all strings into one selector. An empty list selects every group.
     *
     * @throws InvalidParameterException for the first error, with its position
     */
    public static GroupSelector selector(List<String> texts) throws InvalidParameterException {
        List<LabelMatcher> matchers = new ArrayList<>();
        for (String text : texts) {
            matchers.addAll(new SelectorParser(text, false).matchers(false));
        }
        return selectorOf(matchers);
    }

    /**
     * Parses a series selector: <code>m</code>, <code>m{a="x"}</code>, <code>{a="x"}</code> or
     * <code>{"my.metric",a="x"}</code>. A metric name becomes a matcher for {@link #METRIC_NAME}. An empty string
     * yields no matchers.
     */
    public static GroupSelector series(String text) throws InvalidParameterException {
        return selectorOf(new SelectorParser(text.strip(), false).nameAndMatchers());
    }

    private List<LabelMatcher> nameAndMatchers() throws InvalidParameterException {
        Matcher name = BARE_METRIC_NAME.matcher(text);
        if (!name.lookingAt() || MATCHER_START.matcher(text).lookingAt()) {
            return text.isEmpty() ? List.of() : matchers(true);
        }
        List<LabelMatcher> matchers = new ArrayList<>(List.of(metricNamed(name.group())));
        position = name.end();
        skipBlanks();
        if (text.startsWith("{", position)) {
            matchers.addAll(matchers(true));
        } else if (position < text.length()) {
            throw expected("'{' or the end; a name with other characters needs quotes, as in {\"my.metric\"}");
        }
        return matchers;
    }

    private LabelMatcher quotedNameOrMatcher() throws InvalidParameterException {
        skipBlanks();
        int start = position;
        if (isQuote()) {
            String name = string();
            skipBlanks();
            if (position == text.length() || ",}".indexOf(text.charAt(position)) >= 0) {
                return metricNamed(name);
            }
            position = start;
        }
        return matcher();
    }

    private static LabelMatcher metricNamed(String name) throws InvalidParameterException {
        try {
            return LabelMatcher.of(METRIC_NAME, LabelMatcher.Operator.EQUAL, name);
        } catch (InvalidSelectorException e) {
            throw new InvalidParameterException(PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    /** Parses a search query, which consists of matchers and words separated by spaces or commas. */
    public static Terms search(String text) throws InvalidParameterException {
        SelectorParser parser = new SelectorParser(text, true);
        List<LabelMatcher> matchers = new ArrayList<>();
        List<String> words = new ArrayList<>();
        while (parser.skipSeparators()) {
            if (MATCHER_START
                    .matcher(text)
                    .region(parser.position, text.length())
                    .lookingAt()) {
                matchers.add(parser.matcher());
            } else {
                words.add((parser.isQuote() ? parser.string() : parser.bare()).toLowerCase(Locale.ROOT));
            }
        }
        words.removeIf(String::isEmpty);
        return new Terms(selectorOf(matchers), words);
    }

    /** Skips separators, and returns whether any input remains. */
    private boolean skipSeparators() {
        while (position < text.length() && isSeparator(text.charAt(position))) {
            position++;
        }
        return position < text.length();
    }

    private String bare() {
        int start = position;
        while (position < text.length() && !isSeparator(text.charAt(position))) {
            position++;
        }
        return text.substring(start, position);
    }

    private static boolean isSeparator(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || ",{}".indexOf(c) >= 0;
    }

    private static GroupSelector selectorOf(List<LabelMatcher> matchers) throws InvalidParameterException {
        try {
            return GroupSelector.of(matchers);
        } catch (InvalidSelectorException e) {
            throw new InvalidParameterException(PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    private List<LabelMatcher> matchers(boolean ofSeries) throws InvalidParameterException {
        List<LabelMatcher> matchers = new ArrayList<>();
        boolean braces = takes("{");
        while (!(braces && takes("}"))) {
            matchers.add(ofSeries ? quotedNameOrMatcher() : matcher());
            boolean more = takes(",");
            if (!more && braces && !takes("}")) {
                throw expected("',' or '}'");
            }
            if (!more) {
                break;
            }
        }
        skipBlanks();
        if (position < text.length()) {
            throw expected(braces ? "nothing after '}'" : "',' and another matcher");
        }
        return matchers;
    }

    private LabelMatcher matcher() throws InvalidParameterException {
        skipBlanks();
        String name = isQuote() ? string() : identifier();
        LabelMatcher.Operator operator = operator();
        skipBlanks();
        String bare = isSearch && !isQuote() ? bare() : "";
        // A brace after an unquoted value belongs to a pattern, which must not be split.
        if (bare.isEmpty() ? !isQuote() : text.startsWith("{", position)) {
            throw expected("a value in quotes, as in " + name + operator.symbol() + "\"value\"");
        }
        try {
            return LabelMatcher.of(name, operator, bare.isEmpty() ? string() : bare);
        } catch (InvalidSelectorException e) {
            throw new InvalidParameterException(PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    private String identifier() throws InvalidParameterException {
        int start = position;
        while (position < text.length() && isNamePart(text.charAt(position), position > start)) {
            position++;
        }
        if (position == start) {
            throw expected("a label name, as in job=\"x\"");
        }
        if (position < text.length() && text.charAt(position) == '{') {
            throw new InvalidParameterException(
                    PARAMETER, error("only matchers: groups are selected by grouping labels, not by metric names"));
        }
        return text.substring(start, position);
    }

    private static boolean isNamePart(char c, boolean digitAllowed) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || (digitAllowed && c >= '0' && c <= '9');
    }

    private LabelMatcher.Operator operator() throws InvalidParameterException {
        if (takes("=~")) {
            return LabelMatcher.Operator.MATCHES;
        }
        if (takes("!~")) {
            return LabelMatcher.Operator.NOT_MATCHES;
        }
        if (takes("!=")) {
            return LabelMatcher.Operator.NOT_EQUAL;
        }
        if (takes("=")) {
            return LabelMatcher.Operator.EQUAL;
        }
        throw expected("=, !=, =~ or !~");
    }

    private boolean isQuote() {
        return position < text.length() && "\"'`".indexOf(text.charAt(position)) >= 0;
    }

    private String string() throws InvalidParameterException {
        int start = position;
        char quote = text.charAt(position++);
        StringBuilder value = new StringBuilder();
        while (position < text.length() && text.charAt(position) != quote) {
            char c = text.charAt(position++);
            if (c == '\\' && quote != '`') {
                value.appendCodePoint(escaped());
            } else {
                value.append(c);
            }
        }
        if (position == text.length()) {
            position = start;
            throw expected("the string that begins here to end with " + quote);
        }
        position++;
        return value.toString();
    }

    private int escaped() throws InvalidParameterException {
        char c = position < text.length() ? text.charAt(position++) : ' ';
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case '\\', '"', '\'' -> c;
            case 'x' -> hexadecimal(2);
            case 'u' -> hexadecimal(4);
            case 'U' -> hexadecimal(8);
            default -> {
                position--;
                throw expected("a known escape; a backslash is written \\\\");
            }
        };
    }

    private int hexadecimal(int digits) throws InvalidParameterException {
        long codePoint = 0;
        for (int i = 0; i < digits; i++) {
            int digit = position < text.length() ? Character.digit(text.charAt(position), 16) : -1;
            if (digit < 0) {
                throw expected(digits + " hexadecimal digits");
            }
            codePoint = codePoint << 4 | digit;
            position++;
        }
        if (codePoint > Character.MAX_CODE_POINT
                || (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE)) {
            throw expected("a character of Unicode");
        }
        return (int) codePoint;
    }

    /** Consumes {@code symbol} if it is the next token, and returns whether it was. */
    private boolean takes(String symbol) {
        skipBlanks();
        if (!text.startsWith(symbol, position)) {
            return false;
        }
        position += symbol.length();
        return true;
    }

    private void skipBlanks() {
        while (position < text.length() && " \t\n\r".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
    }

    private InvalidParameterException expected(String what) {
        return new InvalidParameterException(PARAMETER, error(what));
    }

    private String error(String expected) {
        String found = position >= text.length()
                ? "the end"
                : "\"" + text.substring(position, Math.min(text.length(), position + 20)) + "\"";
        return "matchers, at character " + (position + 1) + ": expected " + expected + ", found " + found;
    }
}
