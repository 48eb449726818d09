package dev.quorumgate.common.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Text in UTF-8, converted from the Unicode encodings that editors and shells write. Windows programs put a byte order mark in
 * front, and {@code >} in PowerShell writes UTF-16. UTF-16 without a mark is recognized by the zeros in its ASCII characters,
 * since no text in UTF-8 begins like that.
 */
public final class UnicodeText {
    private static final byte[] UTF_8_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    private final byte[] bytes;
    private final int length;

    private UnicodeText(byte[] bytes, int length) {
        this.bytes = bytes;
        this.length = length;
    }

    /**
     * Returns the text in these bytes. The array stays as it is. Text in UTF-8 is not checked, and is copied only if it has a byte order mark.
     *
     * @param length number of bytes of the array that belong to the text
     * @throws CharacterCodingException if the text begins as UTF-16 and continues in another way
     */
    public static UnicodeText of(byte[] bytes, int length) throws CharacterCodingException {
        int first = length < 2 ? 1 : bytes[0] & 0xFF;
        int second = length < 2 ? 1 : bytes[1] & 0xFF;
        if ((first == 0xFF && second == 0xFE) || (first != 0 && second == 0)) {
            return decoded(bytes, length, StandardCharsets.UTF_16LE);
        }
        if ((first == 0xFE && second == 0xFF) || (first == 0 && second != 0)) {
            return decoded(bytes, length, StandardCharsets.UTF_16BE);
        }
        int mark = markLength(bytes, 0, length);
        if (mark == 0) {
            return new UnicodeText(bytes, length);
        }
        return new UnicodeText(Arrays.copyOfRange(bytes, mark, length), length - mark);
    }

    /** Returns the length of the UTF-8 byte order mark at this place; 0 if there is none. */
    public static int markLength(byte[] bytes, int at, int end) {
        int length = UTF_8_MARK.length;
        return end - at >= length && Arrays.equals(bytes, at, at + length, UTF_8_MARK, 0, length) ? length : 0;
    }

    /**
     * Returns the text of a file.
     *
     * @throws CharacterCodingException if the file is not text
     */
    public static String decode(byte[] file) throws CharacterCodingException {
        UnicodeText text = of(file, file.length);
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(text.bytes, 0, text.length))
                .toString();
    }

    /** Returns the same lines with line feeds, if the text has only carriage returns, as old programs for the Mac write them. */
    public UnicodeText withLineFeeds() {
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

    /** Returns an array that begins with the text. The caller must not change it. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the number of bytes of the array that belong to the text. */
    public int length() {
        return length;
    }

    private static UnicodeText decoded(byte[] bytes, int length, Charset charset) throws CharacterCodingException {
        int mark = (bytes[0] & 0xFF) >= 0xFE ? 2 : 0;
        byte[] utf8 = charset.newDecoder()
                .decode(ByteBuffer.wrap(bytes, mark, length - mark))
                .toString()
                .getBytes(StandardCharsets.UTF_8);
        return new UnicodeText(utf8, utf8.length);
    }
}
