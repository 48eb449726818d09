package dev.quorumgate.metrics.format;

import static com.google.common.base.Utf8.isWellFormed;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Decodes UTF-8 strictly. The JDK's {@code String} replaces malformed bytes with U+FFFD, but a push must not be
 * changed.
 */
public final class Utf8 {
    private Utf8() {}

    /** Decodes a byte range, or returns null if it is not valid UTF-8. */
    public static @Nullable String decode(byte[] bytes, int from, int to) {
        boolean isValid = isWellFormed(bytes, from, to - from);
        return isValid ? new String(bytes, from, to - from, StandardCharsets.UTF_8) : null;
    }

    /** Replaces each malformed byte in a range with a question mark, which keeps the length. */
    public static void replaceMalformed(byte[] bytes, int from, int to) {
        for (int offset = from; offset < to; ) {
            int codePoint = codePointAt(bytes, offset, to);
            if (codePoint < 0) {
                bytes[offset] = '?';
            }
            offset += codePoint < 0 ? 1 : encodedLength(codePoint);
        }
    }

    /** Returns the code point at an offset, or -1 if its encoding is malformed or extends beyond {@code to}. */
    static int codePointAt(byte[] bytes, int offset, int to) {
        if (bytes[offset] >= 0) {
            return bytes[offset];
        }
        for (int length = 2; length <= Math.min(4, to - offset); length++) {
            if (isWellFormed(bytes, offset, length)) {
                return new String(bytes, offset, length, StandardCharsets.UTF_8).codePointAt(0);
            }
        }
        return -1;
    }

    /** Returns the number of bytes in a code point's UTF-8 encoding. */
    static int encodedLength(int codePoint) {
        if (codePoint < 0x80) {
            return 1;
        }
        return codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
    }
}
