package dev.quorumgate.state.select;

import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Writes label names and strings so that {@link SelectorParser} reads them back. The result is the same on every JDK.
 */
public final class PromQl {
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z_]\\w*");

    private PromQl() {}

    /** Returns a label name, in quotes if necessary. */
    public static String formatLabelName(String name) {
        return PLAIN_NAME.matcher(name).matches() ? name : quote(name);
    }

    /** Returns a string literal. It also escapes the characters that a YAML file cannot contain as text. */
    public static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                quoted.append('\\').append(c);
            } else if (c == '\n') {
                quoted.append("\\n");
            } else if (Character.isISOControl(c) || c == 0x2028 || c == 0x2029 || c == 0xFEFF || c >= 0xFFFE) {
                quoted.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                quoted.append(c);
            }
        }
        return quoted.append('"').toString();
    }
}
