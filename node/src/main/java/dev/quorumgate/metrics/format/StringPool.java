package dev.quorumgate.metrics.format;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Converts ASCII bytes to strings, and deduplicates them on a best-effort basis, because the lines of a push repeat the
 * same few names and values. Not thread-safe.
 *
 * <p>The pool saves memory, not time: a parsed push of 50,000 series with three labels uses a third less heap, or two
 * fifths less for protobuf.
 */
public final class StringPool {
    private static final int SLOTS = 128;

    /** The maximum length of a pooled string. Longer strings rarely repeat. */
    private static final int LENGTH_MAX = 48;

    private final @Nullable String[] strings = new @Nullable String[SLOTS];

    public String get(byte[] bytes, int from, int to) {
        if (to - from > LENGTH_MAX) {
            return new String(bytes, from, to - from, StandardCharsets.ISO_8859_1);
        }
        int hash = 0;
        for (int i = from; i < to; i++) {
            hash = 31 * hash + bytes[i];
        }
        int slot = (hash ^ (hash >>> 7)) & (SLOTS - 1);
        String pooled = strings[slot];
        if (pooled != null && contentEquals(bytes, from, to, pooled)) {
            return pooled;
        }
        String decoded = new String(bytes, from, to - from, StandardCharsets.ISO_8859_1);
        strings[slot] = decoded;
        return decoded;
    }

    private static boolean contentEquals(byte[] bytes, int from, int to, String text) {
        if (text.length() != to - from) {
            return false;
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) != bytes[from + i]) {
                return false;
            }
        }
        return true;
    }
}
