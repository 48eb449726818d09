package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.GoQuote;

/**
 * Formats the input around a parse error as two lines: the excerpt, and a caret below the error position. Unprintable
 * characters are escaped, and long lines are truncated.
 */
final class ErrorExcerpt {
    private static final int BEFORE_MAX = 70;
    private static final int AFTER_MAX = 40;
    private static final char ELLIPSIS = '…';

    private ErrorExcerpt() {}

    /**
     * Returns the excerpt and the caret line for an error at a byte offset.
     *
     * @param end the number of valid bytes in {@code text}
     * @param line the 1-based line number
     */
    static String format(byte[] text, int end, int line, int errorOffset) {
        int start = errorOffset;
        while (start > 0 && text[start - 1] != '\n') {
            start--;
        }
        StringBuilder before = new StringBuilder();
        int column = 1;
        for (int offset = start; offset < errorOffset; column++) {
            offset += appendEscaped(before, text, offset, errorOffset);
        }
        StringBuilder after = new StringBuilder();
        for (int offset = errorOffset; offset < end && text[offset] != '\n' && after.length() <= AFTER_MAX; ) {
            offset += appendEscaped(after, text, offset, end);
        }
        String prefix = "line " + line + ", column " + column + ": ";
        String visibleBefore = truncateStart(before);
        return prefix + visibleBefore + truncateEnd(after) + "\n"
                + " ".repeat(prefix.length() + countCodePoints(visibleBefore)) + "^";
    }

    /**
     * Appends the next character or invalid UTF-8 byte, escaped if necessary, and returns the number of bytes consumed.
     */
    private static int appendEscaped(StringBuilder out, byte[] text, int offset, int end) {
        if (out.length() > 4 * BEFORE_MAX) {
            out.delete(0, out.length() - BEFORE_MAX - 1); // a line may be megabytes long
        }
        return GoQuote.appendCharAt(out, text, offset, end);
    }

    private static String truncateStart(StringBuilder text) {
        return text.length() <= BEFORE_MAX ? text.toString() : ELLIPSIS + text.substring(text.length() - BEFORE_MAX);
    }

    private static String truncateEnd(StringBuilder text) {
        return text.length() <= AFTER_MAX ? text.toString() : text.substring(0, AFTER_MAX) + ELLIPSIS;
    }

    private static int countCodePoints(String text) {
        return text.codePointCount(0, text.length());
    }
}
