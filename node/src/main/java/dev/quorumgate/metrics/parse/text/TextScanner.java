package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.common.text.Reason;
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
    private static final byte[] BOM = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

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

    /** Returns the length of the UTF-8 byte order mark at the start of a range, or 0 if there is none. */
    public static int bomLength(byte[] bytes, int from, int to) {
        return Arrays.equals(bytes, from, Math.min(from + BOM.length, to), BOM, 0, BOM.length) ? BOM.length : 0;
    }

    public ParserMemory memory() {
        return memory;
    }

    /** Returns the length of the current line, with its line feed. */
    public int lineLength() {
        return lineEnd - lineStart + 1;
    }

    /** Advances to the next line and skips its leading whitespace. Returns false at the end of the body. */
    public boolean nextLine() {
        position = lineEnd + 1;
        line++;
        if (position >= end) {
            return false;
        }
        memory.chargeLineOrMessage();
        int lineFeed = position;
        while (lineFeed < end && body[lineFeed] != '\n') {
            lineFeed++;
        }
        lineEnd = lineFeed;
        contentEnd = lineEnd;
        while (contentEnd > position && isTrailingWhitespace(body[contentEnd - 1])) {
            contentEnd--;
        }
        position += bomLength(body, position, contentEnd); // Windows files may have been concatenated
        while (position < contentEnd && isSpaceOrTab(body[position])) {
            position++;
        }
        lineStart = position;
        return true;
    }

    /** Returns the cached value for the current line's content, or null on a cache miss. */
    <V> @Nullable V findCachedLine(BytesCache<V> cache) {
        return cache.get(body, lineStart, contentEnd);
    }

    /** Caches a value under the current line's content. */
    <V> void cacheLine(BytesCache<V> cache, V value) {
        cache.put(body, lineStart, contentEnd, value);
    }

    /**
     * Returns whether the line contains a literal {@code \n} followed by what looks like another line. In some shells,
     * echo does not expand the escape.
     */
    boolean hasLiteralBackslashN() {
        for (int offset = lineStart; offset + 2 < contentEnd; offset++) {
            if (body[offset] == '\\'
                    && body[offset + 1] == 'n'
                    && (body[offset + 2] == '#' || NameRules.isLegacyNameStart(body[offset + 2], true))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the current line is the body's only line, with or without a final line feed. */
    boolean isOnlyLine() {
        return line == 1 && lineEnd + 1 >= end;
    }

    private boolean isLineQuoted() {
        byte first = lineStart < contentEnd ? body[lineStart] : 0;
        return (first == '"' || first == '\'') && contentEnd - lineStart > 2 && body[contentEnd - 1] == first;
    }

    /** Returns whether the body is a single line without a final line feed. */
    boolean isLineWholeBody() {
        return line == 1 && lineEnd == end;
    }

    /** Returns the current byte without consuming it, or a line feed at the end of the line. */
    public byte peek() {
        return position < contentEnd ? body[position] : (byte) '\n';
    }

    public void skipByte() {
        position++;
    }

    public void skipWhitespace() {
        while (isAtWhitespace()) {
            position++;
        }
    }

    public boolean isAtWhitespace() {
        return isSpaceOrTab(peek());
    }

    public boolean isAtLineEnd() {
        return position == contentEnd;
    }

    /** Reads up to the next space, tab or line end. */
    public Token readWord() {
        int from = position;
        int bits = 0;
        for (byte b = peek(); !isSpaceOrTab(b) && b != '\n'; b = peek()) {
            bits |= b;
            position++;
        }
        return finishToken(from, bits);
    }

    /** Reads the rest of the line and removes backslashes, as the Pushgateway does. */
    public Token readRestOfLine() {
        int from = position;
        int bits = 0;
        boolean hasBackslash = false;
        for (byte b = peek(); b != '\n'; b = peek()) {
            bits |= b;
            hasBackslash |= b == '\\';
            position++;
        }
        if (!hasBackslash) {
            return finishToken(from, bits);
        }
        tokenStart = from;
        int unescapedLength = 0;
        for (int offset = from; offset < position; offset++) {
            if (body[offset] != '\\') {
                unescapedLength = appendUnescaped(body[offset], unescapedLength);
            }
        }
        token.set(unescaped, 0, unescapedLength, bits >= 0);
        return token;
    }

    /** Reads an unquoted name. Returns an empty token if no name starts at the current position. */
    Token readUnquotedName(boolean colonAllowed) {
        int from = position;
        if (NameRules.isLegacyNameStart(peek(), colonAllowed)) {
            int offset = from + 1;
            while (offset < contentEnd && NameRules.isLegacyNamePart(body[offset], colonAllowed)) {
                offset++;
            }
            position = offset;
        }
        return finishToken(from, 0);
    }

    /** Reads and unescapes the input up to the terminator or the end of the line, whichever comes first. */
    Token readEscaped(char terminator) {
        int from = position;
        int bits = 0;
        int offset = from;
        for (; offset < contentEnd && body[offset] != terminator && body[offset] != '\\'; offset++) {
            bits |= body[offset];
        }
        position = offset;
        return peek() == '\\' ? unescapeRemainder(from, bits, terminator) : finishToken(from, bits);
    }

    private Token unescapeRemainder(int from, int bitsBefore, char terminator) {
        tokenStart = from;
        int unescapedLength = position - from;
        if (unescaped.length < unescapedLength) {
            unescaped = new byte[2 * unescapedLength];
        }
        System.arraycopy(body, from, unescaped, 0, unescapedLength);
        int bits = bitsBefore;
        boolean isPath = looksLikeWindowsPath(terminator);
        for (byte b = peek(); b != terminator && b != '\n'; b = peek()) {
            position++;
            unescapedLength = appendUnescaped(b == '\\' ? readEscapeSequence(isPath) : b, unescapedLength);
            bits |= b;
        }
        token.set(unescaped, 0, unescapedLength, bits >= 0);
        return token;
    }

    /**
     * Returns whether the string contains an invalid escape sequence, which suggests a Windows path. The {@code \n} in
     * {@code C:\new\table} is then not treated as a line feed.
     */
    private boolean looksLikeWindowsPath(char terminator) {
        for (int offset = position; offset < contentEnd && body[offset] != terminator; offset++) {
            if (body[offset] == '\\') {
                offset++;
                byte next = offset < contentEnd ? body[offset] : (byte) '\n';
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
    private byte readEscapeSequence(boolean isPath) {
        byte decoded = switch (peek()) {
            case '\\' -> '\\';
            case '"' -> '"';
            case 'n' -> isPath ? 0 : (byte) '\n';
            default -> 0;
        };
        position += decoded == 0 ? 0 : 1;
        return decoded == 0 ? (byte) '\\' : decoded;
    }

    private int appendUnescaped(byte b, int unescapedLength) {
        if (unescapedLength == unescaped.length) {
            unescaped = Arrays.copyOf(unescaped, Math.max(64, 2 * unescapedLength));
        }
        unescaped[unescapedLength] = b;
        return unescapedLength + 1;
    }

    private Token finishToken(int from, int bits) {
        tokenStart = from;
        token.set(body, from, position, bits >= 0);
        return token;
    }

    /** Creates a parse error at the current position. */
    public MalformedPushException newError(Reason message) {
        return newError(message, Reason.NONE);
    }

    /** Creates a parse error at the current position, with a hint that may be empty. */
    public MalformedPushException newError(Reason message, Reason hint) {
        return newErrorAt(position, message, hint);
    }

    /** Creates a parse error at the most recent token, which is quoted at the end of the message. */
    public MalformedPushException newError(Reason message, Token offending) {
        return newError(message, offending, Reason.NONE);
    }

    /** Creates a parse error with a hint at the most recent token, which is quoted at the end of the message. */
    public MalformedPushException newError(Reason message, Token offending, Reason hint) {
        return newErrorAt(tokenStart, Reason.of("%s%s", message, offending.toQuotedString()), hint);
    }

    /** Creates the parse error for an invalid number, with a hint about the likely cause. */
    MalformedPushException invalidNumberError(Reason message, Token offending) {
        String text = offending.decodeUtf8();
        Reason hint = text == null ? Reason.NONE : ErrorHints.forInvalidNumber(text, isLineWholeBody());
        return newError(message, offending, hasLiteralBackslashN() ? ErrorHints.LITERAL_BACKSLASH_N : hint);
    }

    /** Creates the parse error for a missing metric name, with a hint about the likely cause. */
    MalformedPushException missingNameError() {
        return newError(Reason.of("invalid metric name"), ErrorHints.forMissingName(body, position, contentEnd));
    }

    private MalformedPushException newErrorAt(int offset, Reason message, Reason hint) {
        return new MalformedPushException(
                Reason.of("text format parsing error in line %s: %s", line, message),
                Reason.ofInput(ErrorExcerpt.format(body, end, line, Math.min(offset, end)), ""),
                ConfusableCharacters.findHintAt(body, offset, contentEnd)
                        .orElse(isLineQuoted() ? ErrorHints.QUOTED_LINE : hint));
    }

    /** Returns whether a byte is ignored at the end of a line: a space, tab or carriage return. */
    public static boolean isTrailingWhitespace(byte b) {
        return isSpaceOrTab(b) || b == '\r';
    }

    private static boolean isSpaceOrTab(byte b) {
        return b == ' ' || b == '\t';
    }
}
