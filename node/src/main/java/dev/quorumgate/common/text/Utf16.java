package dev.quorumgate.common.text;

/**
 * Detects unpaired surrogates, and truncates strings without creating any. A Java string can contain an unpaired
 * surrogate, but encoding turns it into {@code ?}, so two different strings can become equal after a round trip.
 */
public final class Utf16 {
    private Utf16() {}

    /** Returns whether the string has no unpaired surrogate. */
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
     * Returns {@code text} if it is well-formed UTF-16.
     *
     * @throws IllegalArgumentException if it has an unpaired surrogate
     */
    public static String requireWellFormed(String text) {
        if (!isWellFormed(text)) {
            throw new IllegalArgumentException("a lone surrogate, which is not a character, in a name or value");
        }
        return text;
    }

    /**
     * Truncates a string to at most {@code lengthMax} characters, including an ellipsis if anything was removed. Never
     * splits a surrogate pair.
     */
    public static String truncate(String text, int lengthMax) {
        if (text.length() <= lengthMax) {
            return text;
        }
        int end = lengthMax - 1;
        return text.substring(0, Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end) + "…";
    }

    /** Returns at most the last {@code lengthMax} characters of a string. Never splits a surrogate pair. */
    public static String lastChars(String text, int lengthMax) {
        int start = Math.max(0, text.length() - lengthMax);
        return text.substring(start > 0 && Character.isLowSurrogate(text.charAt(start)) ? start + 1 : start);
    }
}
