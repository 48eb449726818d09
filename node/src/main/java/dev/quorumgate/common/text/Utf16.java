package dev.quorumgate.common.text;

/**
 * Checks texts for single halves of surrogate pairs. A Java string can have them, but no encoding does: two different strings of
 * this kind are both written as {@code ?}, and are equal when they are read again.
 */
public final class Utf16 {
    private Utf16() {}

    /** Returns whether each surrogate has its other half. */
    public static boolean isWellFormed(String text) {
        int length = text.length();
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (Character.isSurrogate(c) && (++i == length || !Character.isSurrogatePair(c, text.charAt(i)))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the text.
     *
     * @throws IllegalArgumentException if it is not well-formed
     */
    public static String requireWellFormed(String text) {
        if (!isWellFormed(text)) {
            throw new IllegalArgumentException("a lone surrogate, which is not a character, in a name or value");
        }
        return text;
    }

    /** Returns at most this number of characters, with a mark where text is missing. No surrogate pair is split. */
    public static String cut(String text, int lengthMax) {
        if (text.length() <= lengthMax) {
            return text;
        }
        int end = lengthMax - 1;
        return text.substring(0, Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end) + "…";
    }

    /** Returns the end of a text, with at most this length. It splits no surrogate pair. */
    public static String tail(String text, int lengthMax) {
        int start = Math.max(0, text.length() - lengthMax);
        return text.substring(start > 0 && Character.isLowSurrogate(text.charAt(start)) ? start + 1 : start);
    }
}
