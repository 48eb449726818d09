package dev.quorumgate.metrics.format;

/**
 * Decodes a name in the Prometheus {@code values} escaping scheme. An escaped name starts with {@code U__}, doubles
 * each underscore, and replaces each character that is invalid in legacy names with its code point, such as
 * {@code _2e_}.
 *
 * <p>As in the Pushgateway, only names in the push path are unescaped, and a code point has one to five hexadecimal
 * digits.
 */
public final class EscapedName {
    public static final String PREFIX = "U__";

    /** The maximum number of hexadecimal digits in an escaped code point. */
    private static final int DIGITS_MAX = 5;

    private final String escaped;
    private final StringBuilder name = new StringBuilder();
    private int position = PREFIX.length();

    private EscapedName(String escaped) {
        this.escaped = escaped;
    }

    /** Unescapes a name, or returns it unchanged if any escape is malformed. */
    static String unescape(String rawName) {
        return rawName.startsWith(PREFIX) ? new EscapedName(rawName).unescape() : rawName;
    }

    private String unescape() {
        while (position < escaped.length()) {
            char c = escaped.charAt(position++);
            if (c != '_') {
                name.append(c);
            } else if (escaped.startsWith("_", position)) {
                name.append('_');
                position++;
            } else if (!appendCodePoint()) {
                return escaped;
            }
        }
        return name.toString();
    }

    /**
     * Consumes a hexadecimal code point and its closing underscore, and appends the character. Returns false if the
     * escape is malformed.
     */
    private boolean appendCodePoint() {
        int end = escaped.indexOf('_', position);
        if (end < 0 || end - position > DIGITS_MAX) {
            return false;
        }
        int codePoint = 0;
        for (; position < end; position++) {
            int digit = parseHexDigit(escaped.charAt(position));
            if (digit < 0) {
                return false;
            }
            codePoint = codePoint << 4 | digit;
        }
        position++;
        boolean surrogate = codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
        if (!surrogate) {
            name.appendCodePoint(codePoint);
        }
        return !surrogate;
    }

    /**
     * Returns the value of an ASCII hexadecimal digit, or -1. {@link Character#digit} alone would accept digits of all
     * scripts.
     */
    private static int parseHexDigit(char c) {
        return c < 0x80 ? Character.digit(c, 16) : -1;
    }
}
