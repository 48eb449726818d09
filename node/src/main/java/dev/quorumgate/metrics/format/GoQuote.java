package dev.quorumgate.metrics.format;

import java.nio.charset.StandardCharsets;

/**
 * Quotes input for error messages like Go's {@code %q}, escaping unprintable characters and malformed bytes. Long input
 * is truncated, because a single token in a body can be megabytes long.
 */
public final class GoQuote {
    /** The number of output characters after which quoted input is truncated. */
    static final int LENGTH_MAX = 200;

    /** The placeholder quote character for unquoted output. */
    private static final char NO_QUOTE = 0;

    private GoQuote() {}

    public static String quote(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return quote(bytes, 0, bytes.length);
    }

    public static String quote(byte[] bytes, int from, int to) {
        return quote(bytes, from, to, LENGTH_MAX);
    }

    /** Quotes text that is parsed again, and so must not be truncated. */
    public static String quoteWhole(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return quote(bytes, 0, bytes.length, Integer.MAX_VALUE);
    }

    private static String quote(byte[] bytes, int from, int to, int lengthMax) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int offset = from; offset < to; ) {
            if (quoted.length() > lengthMax) {
                quoted.append('…');
                break;
            }
            offset += appendCharAt(quoted, bytes, offset, to, '"');
        }
        return quoted.append('"').toString();
    }

    /**
     * Appends the UTF-8 character or malformed byte at an offset, escaped if necessary. Returns the number of bytes
     * consumed.
     */
    public static int appendCharAt(StringBuilder out, byte[] bytes, int offset, int to) {
        return appendCharAt(out, bytes, offset, to, NO_QUOTE);
    }

    private static int appendCharAt(StringBuilder out, byte[] bytes, int offset, int to, char quote) {
        int codePoint = Utf8.codePointAt(bytes, offset, to);
        if (codePoint < 0) {
            appendByte(out, bytes[offset]);
            return 1;
        }
        append(out, codePoint, quote);
        return Utf8.encodedLength(codePoint);
    }

    /** Quotes a byte as the character with the same code point, as Go does. */
    public static String quoteByte(byte b) {
        StringBuilder quoted = new StringBuilder("'");
        append(quoted, b & 0xFF, '\'');
        return quoted.append('\'').toString();
    }

    private static void append(StringBuilder quoted, int codePoint, char quote) {
        if (quote != NO_QUOTE && (codePoint == quote || codePoint == '\\')) {
            quoted.append('\\').append((char) codePoint);
        } else if (isPrintable(codePoint)) {
            quoted.appendCodePoint(codePoint);
        } else {
            appendEscape(quoted, codePoint);
        }
    }

    private static void appendEscape(StringBuilder quoted, int codePoint) {
        switch (codePoint) {
            case 0x07 -> quoted.append("\\a");
            case '\b' -> quoted.append("\\b");
            case '\f' -> quoted.append("\\f");
            case '\n' -> quoted.append("\\n");
            case '\r' -> quoted.append("\\r");
            case '\t' -> quoted.append("\\t");
            case 0x0B -> quoted.append("\\v");
            default -> {
                if (codePoint < 0x80) {
                    appendByte(quoted, (byte) codePoint);
                } else if (codePoint <= Character.MAX_VALUE) {
                    appendHex(quoted.append("\\u"), codePoint, 4);
                } else {
                    appendHex(quoted.append("\\U"), codePoint, 8);
                }
            }
        }
    }

    private static void appendByte(StringBuilder quoted, byte b) {
        appendHex(quoted.append("\\x"), b & 0xFF, 2);
    }

    private static void appendHex(StringBuilder quoted, int number, int digits) {
        for (int shift = 4 * (digits - 1); shift >= 0; shift -= 4) {
            quoted.append(Character.forDigit((number >> shift) & 0xF, 16));
        }
    }

    /**
     * Returns whether Go considers a code point printable: a letter, mark, number, punctuation, symbol or the ASCII
     * space.
     */
    private static boolean isPrintable(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            case Character.SPACE_SEPARATOR -> codePoint == ' ';
            default -> true;
        };
    }
}
