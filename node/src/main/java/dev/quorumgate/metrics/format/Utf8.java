package dev.quorumgate.metrics.format;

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
        for (int offset = from; offset < to; ) {
            int codePoint = codePointAt(bytes, offset, to);
            if (codePoint < 0) {
                return null;
            }
            offset += encodedLength(codePoint);
        }
        return new String(bytes, from, to - from, StandardCharsets.UTF_8);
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
        int leadByte = bytes[offset];
        if (leadByte >= 0) {
            return leadByte;
        }
        int bits;
        int continuationBytes;
        int codePointMin;
        if ((leadByte & 0xE0) == 0xC0) {
            bits = leadByte & 0x1F;
            continuationBytes = 1;
            codePointMin = 0x80;
        } else if ((leadByte & 0xF0) == 0xE0) {
            bits = leadByte & 0x0F;
            continuationBytes = 2;
            codePointMin = 0x800;
        } else if ((leadByte & 0xF8) == 0xF0) {
            bits = leadByte & 0x07;
            continuationBytes = 3;
            codePointMin = 0x10000;
        } else {
            return -1;
        }
        if (continuationBytes >= to - offset) {
            return -1;
        }
        for (int i = 1; i <= continuationBytes; i++) {
            if ((bytes[offset + i] & 0xC0) != 0x80) {
                return -1;
            }
            bits = (bits << 6) | (bytes[offset + i] & 0x3F);
        }
        boolean surrogate = bits >= Character.MIN_SURROGATE && bits <= Character.MAX_SURROGATE;
        return bits < codePointMin || bits > Character.MAX_CODE_POINT || surrogate ? -1 : bits;
    }

    /** Returns the number of bytes in a code point's UTF-8 encoding. */
    static int encodedLength(int codePoint) {
        if (codePoint < 0x80) {
            return 1;
        }
        return codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
    }
}
