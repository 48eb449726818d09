package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.StringPool;
import dev.quorumgate.metrics.format.Utf8;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The token that a {@link TextScanner} has read last. It is the same object each time. */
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

    public boolean is(String asciiText) {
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

    /** The token as text; null if it is not UTF-8. */
    @Nullable
    public String text() {
        return ascii ? pool.get(bytes, from, to) : Utf8.decode(bytes, from, to);
    }

    double toFloat() throws NotAFloatException {
        return DecimalParser.parse(bytes, from, to);
    }

    /** The signed decimal integer of 64 bits that it is; empty if it is none. */
    OptionalLong integer() {
        String text = ascii ? text() : null;
        if (text == null) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** The token as error texts show it. */
    String quoted() {
        return GoQuote.quote(bytes, from, to);
    }
}
