package dev.quorumgate.common.text;

import java.util.HexFormat;

/** Escapes client-supplied strings, so that they cannot control the terminal that displays them. */
public final class ControlCharacters {
    private ControlCharacters() {}

    /** Replaces control characters with JSON escapes, except for line feeds and tabs. */
    public static String escape(String text) {
        StringBuilder escaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isISOControl(c) && c != '\n' && c != '\t') {
                escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                escaped.append(c);
            }
        }
        return escaped.toString();
    }
}
