package dev.quorumgate.common.text;

import java.util.Comparator;

/**
 * Compares strings by code point. This equals UTF-8 byte order, and therefore the Pushgateway's order, because Go
 * compares bytes. {@link String#compareTo} differs when it compares surrogates with U+E000 and above.
 */
public final class CodePointOrder {
    public static final Comparator<String> INSTANCE = CodePointOrder::compare;

    private CodePointOrder() {}

    @SuppressWarnings("ReferenceEquality") // equal strings within a push share one instance
    public static int compare(String a, String b) {
        if (a == b) {
            return 0;
        }
        int commonLength = Math.min(a.length(), b.length());
        for (int i = 0; i < commonLength; i++) {
            char x = a.charAt(i);
            char y = b.charAt(i);
            if (x != y) {
                return sortKey(x) - sortKey(y);
            }
        }
        return a.length() - b.length();
    }

    /** Returns a sort key that puts surrogates, which represent the highest code points, after all other characters. */
    private static int sortKey(char c) {
        if (c < Character.MIN_SURROGATE) {
            return c;
        }
        return Character.isSurrogate(c) ? c + 0x2000 : c - 0x800;
    }
}
