package dev.quorumgate.common.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * UTF-8 text, converted from the Unicode encodings that editors and shells write. Windows programs prepend a byte order
 * mark (BOM), and {@code >} in PowerShell writes UTF-16. UTF-16 without a BOM is recognized by the zero byte in its
 * first ASCII character, because no UTF-8 text starts that way.
 */
public final class UnicodeText {
    private static final byte[] UTF_8_BOM = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    private final byte[] bytes;
    private final int length;

    private UnicodeText(byte[] bytes, int length) {
        this.bytes = bytes;
        this.length = length;
    }

    /**
     * Converts bytes to UTF-8 text without modifying the array. UTF-8 input is not validated, and is copied only if it
     * has a byte order mark.
     *
     * @param length the number of bytes to read from the start of the array
     * @throws CharacterCodingException if the input starts like UTF-16, but is not valid UTF-16
     */
    public static UnicodeText of(byte[] bytes, int length) throws CharacterCodingException {
        int first = length < 2 ? 1 : bytes[0] & 0xFF;
        int second = length < 2 ? 1 : bytes[1] & 0xFF;
        if ((first == 0xFF && second == 0xFE) || (first != 0 && second == 0)) {
            return transcodeToUtf8(bytes, length, StandardCharsets.UTF_16LE);
        }
        if ((first == 0xFE && second == 0xFF) || (first == 0 && second != 0)) {
            return transcodeToUtf8(bytes, length, StandardCharsets.UTF_16BE);
        }
        int bomBytes = bomLength(bytes, 0, length);
        if (bomBytes == 0) {
            return new UnicodeText(bytes, length);
        }
        return new UnicodeText(Arrays.copyOfRange(bytes, bomBytes, length), length - bomBytes);
    }

    /** Returns the length of the UTF-8 byte order mark at the given offset, or 0 if there is none. */
    public static int bomLength(byte[] bytes, int offset, int end) {
        int length = UTF_8_BOM.length;
        return end - offset >= length && Arrays.equals(bytes, offset, offset + length, UTF_8_BOM, 0, length)
                ? length
                : 0;
    }

    /**
     * Decodes a file's contents as UTF-8 or UTF-16.
     *
     * @throws CharacterCodingException if the contents are not valid in the detected encoding
     */
    public static String decode(byte[] file) throws CharacterCodingException {
        UnicodeText text = of(file, file.length);
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(text.bytes, 0, text.length))
                .toString();
    }

    /**
     * Replaces carriage returns with line feeds if the text has no line feed, as in files from old Mac programs.
     * Modifies the backing array in place, and returns this object.
     */
    public UnicodeText convertMacLineEndings() {
        for (int i = 0; i < length; i++) {
            if (bytes[i] == '\n') {
                return this;
            }
        }
        for (int i = 0; i < length; i++) {
            bytes[i] = bytes[i] == '\r' ? (byte) '\n' : bytes[i];
        }
        return this;
    }

    /** Returns the backing array, whose first {@link #length} bytes are the text. The caller must not modify it. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the length of the text in bytes. */
    public int length() {
        return length;
    }

    private static UnicodeText transcodeToUtf8(byte[] bytes, int length, Charset charset)
            throws CharacterCodingException {
        int bomBytes = (bytes[0] & 0xFF) >= 0xFE ? 2 : 0;
        byte[] utf8 = charset.newDecoder()
                .decode(ByteBuffer.wrap(bytes, bomBytes, length - bomBytes))
                .toString()
                .getBytes(StandardCharsets.UTF_8);
        return new UnicodeText(utf8, utf8.length);
    }
}
