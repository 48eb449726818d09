package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.common.text.UnicodeText;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.BytesCache;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a text token by token, and creates errors with the line and column. A line ends with a line feed or with the body. Blanks and a
 * carriage return before that are not part of it. Used by one thread.
 */
public final class TextScanner {
    private final ParserMemory memory;
    private final byte[] body;
    private final int end;
    private final Token token = new Token();
    private byte[] unescaped = {};
    private int position;
    private int line;

    /** Where the content of the line begins and ends, and where the line feed or the end of the body is. */
    private int lineStart;

    private int contentEnd;

    private int lineEnd = -1;

    /** Where the last token begins. */
    private int tokenStart;

    public TextScanner(byte[] body, int length, ParserMemory memory) {
        this.memory = memory;
        this.body = body;
        this.end = length;
    }

    ParserMemory memory() {
        return memory;
    }

    /** Moves to the first byte of the next line that is not blank; false if there is no further line. */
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
        position += UnicodeText.markLength(body, position, contentEnd); // of a Windows file that was appended
        while (position < contentEnd && isBlank(body[position])) {
            position++;
        }
        lineStart = position;
        return true;
    }

    /** The value that a cache has for the content of this line; null if there is none. */
    <V> @Nullable V findLine(BytesCache<V> cache) {
        return cache.get(body, lineStart, contentEnd);
    }

    /** Stores a value for the content of this line. */
    <V> void keepLine(BytesCache<V> cache, V value) {
        cache.put(body, lineStart, contentEnd, value);
    }

    /** Whether a line feed is written out in the line, as echo leaves it in some shells, and a further line would follow. */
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

    /** Whether this is the only line. */
    boolean isOnlyLine() {
        return line == 1 && lineEnd + 1 >= end;
    }

    private boolean isInQuotes() {
        byte first = lineStart < contentEnd ? body[lineStart] : 0;
        return (first == '"' || first == '\'') && contentEnd - lineStart > 2 && body[contentEnd - 1] == first;
    }

    /** Whether the line is all of the body, without a line feed. */
    boolean isWholeBody() {
        return line == 1 && lineEnd == end;
    }

    /** The current byte; a line feed at the end of the line. */
    public byte peek() {
        return position < contentEnd ? body[position] : (byte) '\n';
    }

    /** Skips the current byte. */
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

    /** Reads up to a blank or line feed. */
    public Token readWord() {
        int from = position;
        int bits = 0;
        for (byte b = peek(); !isBlank(b) && b != '\n'; b = peek()) {
            bits |= b;
            position++;
        }
        return tokenFrom(from, bits);
    }

    /** Reads up to the line feed. Backslashes are removed, as by the Pushgateway. */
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

    /** Reads a name without quotes; the token is empty if none begins here. */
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

    /** Reads up to the terminator or the line feed, whichever is first, and unescapes the text. */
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

    /** Whether a backslash stands before something that it cannot escape: then {@code C:\\new\\table} has no line feed in it either. */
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

    /** What a backslash and the byte behind it mean. Before anything else it is itself, as in paths of Windows; Prometheus reads it so. */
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

    /** An error at the current byte. */
    public MalformedPushException error(String message) {
        return error(message, "");
    }

    /** An error at the current byte, and a hint, which may be empty. */
    public MalformedPushException error(String message, String advice) {
        return errorAt(position, message, advice);
    }

    /** An error whose message ends with the last token. */
    public MalformedPushException error(String message, Token offending) {
        return error(message, offending, "");
    }

    /** An error whose message ends with the last token, and a hint. */
    public MalformedPushException error(String message, Token offending, String advice) {
        return errorAt(tokenStart, message + offending.quoted(), advice);
    }

    /** The error if the last token is not a number. */
    MalformedPushException noNumber(String message, Token offending) {
        String text = offending.text();
        String advice = text == null ? "" : ErrorHints.insteadOfNumber(text, isWholeBody());
        return error(message, offending, hasWrittenLineFeed() ? ErrorHints.WRITTEN_LINE_FEED : advice);
    }

    /** The error if a name is missing. */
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

    /** Whether a byte has no meaning at the end of a line. */
    public static boolean isPadding(byte b) {
        return isBlank(b) || b == '\r';
    }

    private static boolean isBlank(byte b) {
        return b == ' ' || b == '\t';
    }
}
