package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.StringPool;
import dev.quorumgate.metrics.format.Utf8;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The byte range that a {@link TextScanner} has read most recently. The scanner reuses one instance, so a token is
 * valid only until the next read.
 */
public final class Token {
    private final StringPool pool = new StringPool();
    private byte[] bytes = {};
    private int from;
    private int to;
    private boolean ascii;

    void set(byte[] newBytes, int newFrom, int newTo, boolean newAscii) {
        bytes = newBytes;
        from = newFrom;
        to = newTo;
        ascii = newAscii;
    }

    public boolean isEmpty() {
        return from == to;
    }

    boolean isAscii() {
        return ascii;
    }

    public boolean contentEquals(String asciiText) {
        if (to - from != asciiText.length()) {
            return false;
        }
        for (int i = 0; i < asciiText.length(); i++) {
            if (bytes[from + i] != asciiText.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the token as a string, or null if it is not valid UTF-8. */
    @Nullable
    public String decodeUtf8() {
        return ascii ? pool.get(bytes, from, to) : Utf8.decode(bytes, from, to);
    }

    double toDouble() throws NotAFloatException {
        return DecimalParser.parse(bytes, from, to);
    }

    /** Parses the token as a signed 64-bit decimal integer, or returns empty if parsing fails. */
    OptionalLong toLong() {
        String text = ascii ? decodeUtf8() : null;
        if (text == null) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** Returns the token quoted for error messages. */
    String toQuotedString() {
        return GoQuote.quote(bytes, from, to);
    }
}
