package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.GoQuote;

/**
 * Formats the input around a parse error as two lines: the excerpt, and a caret below the error position. Unprintable
 * characters are escaped, and long lines are truncated.
 */
final class ErrorExcerpt {
    private static final int BEFORE_MAX = 70;
    private static final int BEHIND_MAX = 40;
    private static final char CUT = '…';

    private ErrorExcerpt() {}

    /**
     * Returns the excerpt and the caret line for an error at a byte offset.
     *
     * @param end the number of valid bytes in {@code text}
     * @param line the 1-based line number
     */
    static String of(byte[] text, int end, int line, int place) {
        int start = place;
        while (start > 0 && text[start - 1] != '\n') {
            start--;
        }
        StringBuilder before = new StringBuilder();
        int column = 1;
        for (int at = start; at < place; column++) {
            at += appendAt(before, text, at, place);
        }
        StringBuilder behind = new StringBuilder();
        for (int at = place; at < end && text[at] != '\n' && behind.length() <= BEHIND_MAX; ) {
            at += appendAt(behind, text, at, end);
        }
        String prefix = "line " + line + ", column " + column + ": ";
        String shown = tail(before);
        return prefix + shown + head(behind) + "\n" + " ".repeat(prefix.length() + width(shown)) + "^";
    }

    /**
     * Appends the next character or invalid UTF-8 byte, escaped if necessary, and returns the number of bytes consumed.
     */
    private static int appendAt(StringBuilder out, byte[] text, int at, int end) {
        if (out.length() > 4 * BEFORE_MAX) {
            out.delete(0, out.length() - BEFORE_MAX - 1); // a line may be megabytes long
        }
        return GoQuote.appendAt(out, text, at, end);
    }

    private static String tail(StringBuilder text) {
        return text.length() <= BEFORE_MAX ? text.toString() : CUT + text.substring(text.length() - BEFORE_MAX);
    }

    private static String head(StringBuilder text) {
        return text.length() <= BEHIND_MAX ? text.toString() : text.substring(0, BEHIND_MAX) + CUT;
    }

    private static int width(String text) {
        return text.codePointCount(0, text.length());
    }
}
