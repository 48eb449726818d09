package dev.quorumgate.common.text;

/** Computes the UTF-8 length of a string without encoding it. */
public final class Utf8Length {
    private Utf8Length() {}

    /** Returns the number of bytes in the string's UTF-8 encoding. */
    public static long of(String text) {
        long bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            // Each half of a surrogate pair represents two of its four bytes.
            bytes += c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate(c) ? 2 : 3;
        }
        return bytes;
    }
}
