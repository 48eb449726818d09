package dev.quorumgate.common.text;

import java.util.HexFormat;

/** Keeps texts from clients from controlling the terminal that shows them. */
public final class ControlCharacters {
    private ControlCharacters() {}

    /** Writes control characters as JSON escapes, except for line feeds and tabs. */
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
