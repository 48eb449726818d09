package dev.quorumgate.state.select;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses label matchers in the syntax of PromQL: <code>job="x"</code>, <code>zone!~"eu-.*"</code>, separated by commas,
 * with or without braces. Strings are in double or single quotes with Go's escapes, or in backquotes.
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

    private final SelectorBuilder matchers;
    private int position;

    private SelectorParser(String text, boolean isSearch, SelectorBuilder matchers) throws InvalidParameterException {
        if (text.length() > LENGTH_MAX) {
            throw new InvalidParameterException(
                    PARAMETER, text.length() + " characters of matchers; at most " + LENGTH_MAX + " are possible");
        }
        this.text = text;
        this.isSearch = isSearch;
        this.matchers = matchers;
    }

    /** A parsed search query: label matchers and lowercase search words. */
    public record SearchTerms(GroupSelector selector, List<String> words) {}

    /**
     * Parses the matchers in all strings into one selector. An empty list selects every group.
     *
     * @throws InvalidParameterException for the first error, with its position
     */
    public static GroupSelector parseGroupSelector(List<String> texts) throws InvalidParameterException {
        SelectorBuilder matchers = new SelectorBuilder();
        for (String text : texts) {
            new SelectorParser(text, false, matchers).parseMatchers(false);
        }
        return buildSelector(matchers);
    }

    /**
     * Parses a series selector: <code>m</code>, <code>m{a="x"}</code>, <code>{a="x"}</code> or
     * <code>{"my.metric",a="x"}</code>. A metric name becomes a matcher for {@link #METRIC_NAME}. An empty string
     * yields no matchers.
     */
    public static GroupSelector parseSeriesSelector(String text) throws InvalidParameterException {
        SelectorBuilder matchers = new SelectorBuilder();
        new SelectorParser(text.strip(), false, matchers).parseNameAndMatchers();
        return buildSelector(matchers);
    }

    private void parseNameAndMatchers() throws InvalidParameterException {
        Matcher name = BARE_METRIC_NAME.matcher(text);
        if (!name.lookingAt() || MATCHER_START.matcher(text).lookingAt()) {
            if (!text.isEmpty()) {
                parseMatchers(true);
            }
            return;
        }
        matchers.add(METRIC_NAME, LabelMatcher.Operator.EQUAL, name.group());
        position = name.end();
        skipWhitespace();
        if (text.startsWith("{", position)) {
            parseMatchers(true);
        } else if (position < text.length()) {
            throw syntaxError("'{' or the end; a name with other characters needs quotes, as in {\"my.metric\"}");
        }
    }

    private void parseQuotedNameOrMatcher() throws InvalidParameterException {
        skipWhitespace();
        int start = position;
        if (isAtQuote()) {
            String name = parseQuotedString();
            skipWhitespace();
            if (position == text.length() || ",}".indexOf(text.charAt(position)) >= 0) {
                matchers.add(METRIC_NAME, LabelMatcher.Operator.EQUAL, name);
                return;
            }
            position = start;
        }
        parseMatcher();
    }

    /** Parses a search query, which consists of matchers and words separated by spaces or commas. */
    public static SearchTerms parseSearch(String text) throws InvalidParameterException {
        SelectorBuilder matchers = new SelectorBuilder();
        SelectorParser parser = new SelectorParser(text, true, matchers);
        List<String> words = new ArrayList<>();
        while (parser.skipSeparators()) {
            if (MATCHER_START
                    .matcher(text)
                    .region(parser.position, text.length())
                    .lookingAt()) {
                parser.parseMatcher();
            } else {
                words.add((parser.isAtQuote() ? parser.parseQuotedString() : parser.parseUnquoted())
                        .toLowerCase(Locale.ROOT));
            }
        }
        words.removeIf(String::isEmpty);
        return new SearchTerms(buildSelector(matchers), words);
    }

    /** Skips separators, and returns whether any input remains. */
    private boolean skipSeparators() {
        while (position < text.length() && isSeparator(text.charAt(position))) {
            position++;
        }
        return position < text.length();
    }

    private String parseUnquoted() {
        int start = position;
        while (position < text.length() && !isSeparator(text.charAt(position))) {
            position++;
        }
        return text.substring(start, position);
    }

    private static boolean isSeparator(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || ",{}".indexOf(c) >= 0;
    }

    private static GroupSelector buildSelector(SelectorBuilder matchers) throws InvalidParameterException {
        try {
            return matchers.build();
        } catch (InvalidSelectorException e) {
            throw new InvalidParameterException(PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    private void parseMatchers(boolean allowsMetricName) throws InvalidParameterException {
        boolean hasBraces = tryConsume("{");
        while (!(hasBraces && tryConsume("}"))) {
            if (allowsMetricName) {
                parseQuotedNameOrMatcher();
            } else {
                parseMatcher();
            }
            boolean hasMore = tryConsume(",");
            if (!hasMore && hasBraces && !tryConsume("}")) {
                throw syntaxError("',' or '}'");
            }
            if (!hasMore) {
                break;
            }
        }
        skipWhitespace();
        if (position < text.length()) {
            throw syntaxError(hasBraces ? "nothing after '}'" : "',' and another matcher");
        }
    }

    private void parseMatcher() throws InvalidParameterException {
        skipWhitespace();
        String name = isAtQuote() ? parseQuotedString() : parseIdentifier();
        LabelMatcher.Operator operator = parseOperator();
        skipWhitespace();
        String unquoted = isSearch && !isAtQuote() ? parseUnquoted() : "";
        // A brace after an unquoted value belongs to a pattern, which must not be split.
        if (unquoted.isEmpty() ? !isAtQuote() : text.startsWith("{", position)) {
            throw syntaxError("a value in quotes, as in " + name + operator.symbol() + "\"value\"");
        }
        matchers.add(name, operator, unquoted.isEmpty() ? parseQuotedString() : unquoted);
    }

    private String parseIdentifier() throws InvalidParameterException {
        int start = position;
        while (position < text.length() && isNamePart(text.charAt(position), position > start)) {
            position++;
        }
        if (position == start) {
            throw syntaxError("a label name, as in job=\"x\"");
        }
        if (position < text.length() && text.charAt(position) == '{') {
            throw new InvalidParameterException(
                    PARAMETER,
                    formatError("only matchers: groups are selected by grouping labels, not by metric names"));
        }
        return text.substring(start, position);
    }

    private static boolean isNamePart(char c, boolean digitAllowed) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || (digitAllowed && c >= '0' && c <= '9');
    }

    private LabelMatcher.Operator parseOperator() throws InvalidParameterException {
        if (tryConsume("=~")) {
            return LabelMatcher.Operator.MATCHES;
        }
        if (tryConsume("!~")) {
            return LabelMatcher.Operator.NOT_MATCHES;
        }
        if (tryConsume("!=")) {
            return LabelMatcher.Operator.NOT_EQUAL;
        }
        if (tryConsume("=")) {
            return LabelMatcher.Operator.EQUAL;
        }
        throw syntaxError("=, !=, =~ or !~");
    }

    private boolean isAtQuote() {
        return position < text.length() && "\"'`".indexOf(text.charAt(position)) >= 0;
    }

    private String parseQuotedString() throws InvalidParameterException {
        int start = position;
        char quote = text.charAt(position++);
        StringBuilder value = new StringBuilder();
        while (position < text.length() && text.charAt(position) != quote) {
            char c = text.charAt(position++);
            if (c == '\\' && quote != '`') {
                value.appendCodePoint(parseEscape());
            } else {
                value.append(c);
            }
        }
        if (position == text.length()) {
            position = start;
            throw syntaxError("the string that begins here to end with " + quote);
        }
        position++;
        return value.toString();
    }

    private int parseEscape() throws InvalidParameterException {
        char c = position < text.length() ? text.charAt(position++) : ' ';
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case '\\', '"', '\'' -> c;
            case 'x' -> parseHexCodePoint(2);
            case 'u' -> parseHexCodePoint(4);
            case 'U' -> parseHexCodePoint(8);
            default -> {
                position--;
                throw syntaxError("a known escape; a backslash is written \\\\");
            }
        };
    }

    private int parseHexCodePoint(int digits) throws InvalidParameterException {
        long codePoint = 0;
        for (int i = 0; i < digits; i++) {
            int digit = position < text.length() ? Character.digit(text.charAt(position), 16) : -1;
            if (digit < 0) {
                throw syntaxError(digits + " hexadecimal digits");
            }
            codePoint = codePoint << 4 | digit;
            position++;
        }
        if (codePoint > Character.MAX_CODE_POINT
                || (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE)) {
            throw syntaxError("a character of Unicode");
        }
        return (int) codePoint;
    }

    /** Consumes {@code symbol} if it is the next token, and returns whether it was. */
    private boolean tryConsume(String symbol) {
        skipWhitespace();
        if (!text.startsWith(symbol, position)) {
            return false;
        }
        position += symbol.length();
        return true;
    }

    private void skipWhitespace() {
        while (position < text.length() && " \t\n\r".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
    }

    private InvalidParameterException syntaxError(String expected) {
        return new InvalidParameterException(PARAMETER, formatError(expected));
    }

    private String formatError(String expected) {
        String found = position >= text.length()
                ? "the end"
                : "\"" + text.substring(position, Math.min(text.length(), position + 20)) + "\"";
        return "matchers, at character " + (position + 1) + ": expected " + expected + ", found " + found;
    }
}
