package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.common.text.UnicodeText;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.BytesCache;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits a text body into lines and tokens, and creates parse errors with a line and column. A line ends at a line feed
 * or at the end of the body, and excludes trailing spaces, tabs and carriage returns. Not thread-safe.
 */
public final class TextScanner {
    private final ParserMemory memory;
    private final byte[] body;
    private final int end;
    private final Token token = new Token();
    private byte[] unescaped = {};
    private int position;
    private int line;

    /**
     * The start offset of the current line's trimmed content, which ends at {@code contentEnd}. {@code lineEnd} is the
     * offset of the line feed, or the end of the body.
     */
    private int lineStart;

    private int contentEnd;

    private int lineEnd = -1;

    /** The start offset of the most recent token. */
    private int tokenStart;

    public TextScanner(byte[] body, int length, ParserMemory memory) {
        this.memory = memory;
        this.body = body;
        this.end = length;
    }

    ParserMemory memory() {
        return memory;
    }

    /** Advances to the next line and skips its leading whitespace. Returns false at the end of the body. */
    public boolean nextLine() {
        position = lineEnd + 1;
        line++;
        if (position >= end) {
            return false;
        }
        memory.countItem();
        int lineFeed = position;
        while (lineFeed < end && body[lineFeed] != '\n') {
            lineFeed++;
        }
        lineEnd = lineFeed;
        contentEnd = lineEnd;
        while (contentEnd > position && isPadding(body[contentEnd - 1])) {
            contentEnd--;
        }
        position += UnicodeText.markLength(body, position, contentEnd); // BOM of an appended Windows file
        while (position < contentEnd && isBlank(body[position])) {
            position++;
        }
        lineStart = position;
        return true;
    }

    /** Returns the cached value for the current line's content, or null on a cache miss. */
    <V> @Nullable V findLine(BytesCache<V> cache) {
        return cache.get(body, lineStart, contentEnd);
    }

    /** Caches a value under the current line's content. */
    <V> void keepLine(BytesCache<V> cache, V value) {
        cache.put(body, lineStart, contentEnd, value);
    }

    /**
     * Returns whether the line contains a literal {@code \n} followed by what looks like another line. In some shells,
     * echo does not expand the escape.
     */
    boolean hasWrittenLineFeed() {
        for (int at = lineStart; at + 2 < contentEnd; at++) {
            if (body[at] == '\\'
                    && body[at + 1] == 'n'
                    && (body[at + 2] == '#' || NameRules.isStart(body[at + 2], true))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the current line is the body's only line, with or without a final line feed. */
    boolean isOnlyLine() {
        return line == 1 && lineEnd + 1 >= end;
    }

    private boolean isInQuotes() {
        byte first = lineStart < contentEnd ? body[lineStart] : 0;
        return (first == '"' || first == '\'') && contentEnd - lineStart > 2 && body[contentEnd - 1] == first;
    }

    /** Returns whether the body is a single line without a final line feed. */
    boolean isWholeBody() {
        return line == 1 && lineEnd == end;
    }

    /** Returns the current byte without consuming it, or a line feed at the end of the line. */
    public byte peek() {
        return position < contentEnd ? body[position] : (byte) '\n';
    }

    public void skip() {
        position++;
    }

    public void skipBlanks() {
        while (atBlank()) {
            position++;
        }
    }

    public boolean atBlank() {
        return isBlank(peek());
    }

    public boolean atLineEnd() {
        return position == contentEnd;
    }

    /** Reads up to the next space, tab or line end. */
    public Token readWord() {
        int from = position;
        int bits = 0;
        for (byte b = peek(); !isBlank(b) && b != '\n'; b = peek()) {
            bits |= b;
            position++;
        }
        return tokenFrom(from, bits);
    }

    /** Reads the rest of the line and removes backslashes, as the Pushgateway does. */
    public Token readRestOfLine() {
        int from = position;
        int bits = 0;
        boolean backslashes = false;
        for (byte b = peek(); b != '\n'; b = peek()) {
            bits |= b;
            backslashes |= b == '\\';
            position++;
        }
        if (!backslashes) {
            return tokenFrom(from, bits);
        }
        tokenStart = from;
        int kept = 0;
        for (int at = from; at < position; at++) {
            if (body[at] != '\\') {
                kept = keep(body[at], kept);
            }
        }
        token.set(unescaped, 0, kept, bits >= 0);
        return token;
    }

    /** Reads an unquoted name. Returns an empty token if no name starts at the current position. */
    Token readPlainName(boolean colonAllowed) {
        int from = position;
        if (NameRules.isStart(peek(), colonAllowed)) {
            int at = from + 1;
            while (at < contentEnd && NameRules.isContinuation(body[at], colonAllowed)) {
                at++;
            }
            position = at;
        }
        return tokenFrom(from, 0);
    }

    /** Reads and unescapes the input up to the terminator or the end of the line, whichever comes first. */
    Token readEscaped(char terminator) {
        int from = position;
        int bits = 0;
        int at = from;
        for (; at < contentEnd && body[at] != terminator && body[at] != '\\'; at++) {
            bits |= body[at];
        }
        position = at;
        return peek() == '\\' ? readEscaped(from, bits, terminator) : tokenFrom(from, bits);
    }

    private Token readEscaped(int from, int bitsBefore, char terminator) {
        tokenStart = from;
        int kept = position - from;
        if (unescaped.length < kept) {
            unescaped = new byte[2 * kept];
        }
        System.arraycopy(body, from, unescaped, 0, kept);
        int bits = bitsBefore;
        boolean isPath = isPathOfWindows(terminator);
        for (byte b = peek(); b != terminator && b != '\n'; b = peek()) {
            position++;
            kept = keep(b == '\\' ? readEscaped(isPath) : b, kept);
            bits |= b;
        }
        token.set(unescaped, 0, kept, bits >= 0);
        return token;
    }

    /**
     * Returns whether the string contains an invalid escape sequence, which suggests a Windows path. The {@code \n} in
     * {@code C:\new\table} is then not treated as a line feed.
     */
    private boolean isPathOfWindows(char terminator) {
        for (int at = position; at < contentEnd && body[at] != terminator; at++) {
            if (body[at] == '\\') {
                at++;
                byte next = at < contentEnd ? body[at] : (byte) '\n';
                if (next != '\\' && next != '"' && next != 'n') {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Decodes the escape sequence after a backslash. As in Prometheus, a backslash that starts no valid sequence is
     * literal, which suits Windows paths.
     */
    private byte readEscaped(boolean isPath) {
        byte meant = switch (peek()) {
            case '\\' -> '\\';
            case '"' -> '"';
            case 'n' -> isPath ? 0 : (byte) '\n';
            default -> 0;
        };
        position += meant == 0 ? 0 : 1;
        return meant == 0 ? (byte) '\\' : meant;
    }

    private int keep(byte b, int kept) {
        if (kept == unescaped.length) {
            unescaped = Arrays.copyOf(unescaped, Math.max(64, 2 * kept));
        }
        unescaped[kept] = b;
        return kept + 1;
    }

    private Token tokenFrom(int from, int bits) {
        tokenStart = from;
        token.set(body, from, position, bits >= 0);
        return token;
    }

    /** Creates a parse error at the current position. */
    public MalformedPushException error(String message) {
        return error(message, "");
    }

    /** Creates a parse error at the current position, with a hint that may be empty. */
    public MalformedPushException error(String message, String advice) {
        return errorAt(position, message, advice);
    }

    /** Creates a parse error at the most recent token, which is quoted at the end of the message. */
    public MalformedPushException error(String message, Token offending) {
        return error(message, offending, "");
    }

    /** Creates a parse error with a hint at the most recent token, which is quoted at the end of the message. */
    public MalformedPushException error(String message, Token offending, String advice) {
        return errorAt(tokenStart, message + offending.quoted(), advice);
    }

    /** Creates the parse error for an invalid number, with a hint about the likely cause. */
    MalformedPushException noNumber(String message, Token offending) {
        String text = offending.text();
        String advice = text == null ? "" : ErrorHints.insteadOfNumber(text, isWholeBody());
        return error(message, offending, hasWrittenLineFeed() ? ErrorHints.WRITTEN_LINE_FEED : advice);
    }

    /** Creates the parse error for a missing metric name, with a hint about the likely cause. */
    MalformedPushException noName(String message) {
        return error(message, ErrorHints.insteadOfName(body, position, contentEnd));
    }

    private MalformedPushException errorAt(int place, String message, String advice) {
        return new MalformedPushException(
                "text format parsing error in line " + line + ": " + message,
                ErrorExcerpt.of(body, end, line, Math.min(place, end)),
                ConfusableCharacters.at(body, place, contentEnd)
                        .orElse(isInQuotes() ? ErrorHints.QUOTED_LINE : advice));
    }

    /** Returns whether a byte is ignored at the end of a line: a space, tab or carriage return. */
    public static boolean isPadding(byte b) {
        return isBlank(b) || b == '\r';
    }

    private static boolean isBlank(byte b) {
        return b == ' ' || b == '\t';
    }
}
