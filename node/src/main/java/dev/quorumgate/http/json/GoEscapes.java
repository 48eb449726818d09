package dev.quorumgate.http.json;

import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.io.SerializedString;

/**
 * Escapes the characters that Go's {@code encoding/json} escapes although JSON does not require it: HTML's special
 * characters, and JavaScript's line and paragraph separators.
 */
final class GoEscapes extends CharacterEscapes {
    private static final long serialVersionUID = 1L;

    private static final SerializableString LESS = new SerializedString("\\u003c");
    private static final SerializableString GREATER = new SerializedString("\\u003e");
    private static final SerializableString AMPERSAND = new SerializedString("\\u0026");
    private static final SerializableString LINE_SEPARATOR = new SerializedString("\\u2028");
    private static final SerializableString PARAGRAPH_SEPARATOR = new SerializedString("\\u2029");

    private final int[] asciiEscapes = standardAsciiEscapesForJSON();

    GoEscapes() {
        asciiEscapes['<'] = ESCAPE_CUSTOM;
        asciiEscapes['>'] = ESCAPE_CUSTOM;
        asciiEscapes['&'] = ESCAPE_CUSTOM;
    }

    @Override
    public int[] getEscapeCodesForAscii() {
        return asciiEscapes.clone();
    }

    /**
     * Returns the escape sequence of a character, or null to leave it unescaped. Jackson calls this method for ASCII
     * characters marked {@code ESCAPE_CUSTOM}, and for all non-ASCII characters.
     */
    @Override
    @SuppressWarnings("NullAway") // Jackson requires null
    public SerializableString getEscapeSequence(int character) {
        return switch (character) {
            case '<' -> LESS;
            case '>' -> GREATER;
            case '&' -> AMPERSAND;
            case 0x2028 -> LINE_SEPARATOR;
            case 0x2029 -> PARAGRAPH_SEPARATOR;
            default -> null;
        };
    }
}
