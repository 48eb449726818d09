package dev.quorumgate.common.text;

import java.util.Comparator;

/**
 * Compares strings by code points. This is the order of their UTF-8 bytes, and so that of the Pushgateway, because Go compares
 * bytes. {@link String#compareTo} has another order where surrogates meet U+E000 and above.
 */
public final class CodePointOrder {
    /** The order as a comparator. */
    public static final Comparator<String> INSTANCE = CodePointOrder::compare;

    private CodePointOrder() {}

    @SuppressWarnings("ReferenceEquality") // the series of a push share their equal strings
    public static int compare(String a, String b) {
        if (a == b) {
            return 0;
        }
        int common = Math.min(a.length(), b.length());
        for (int i = 0; i < common; i++) {
            char x = a.charAt(i);
            char y = b.charAt(i);
            if (x != y) {
                return rank(x) - rank(y);
            }
        }
        return a.length() - b.length();
    }

    /** Sorts surrogates, which represent the highest code points, after all other characters. */
    private static int rank(char c) {
        if (c < Character.MIN_SURROGATE) {
            return c;
        }
        return Character.isSurrogate(c) ? c + 0x2000 : c - 0x800;
    }
}
