package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.common.text.Reason;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Provides error hints for invisible and look-alike Unicode characters, which occur in text copied from a web page or
 * document.
 */
final class ConfusableCharacters {
    private static final int CHAR_BYTES_MAX = 3;
    private static final String SPACE = "a space";
    private static final String QUOTE = "a plain double quote";
    private static final String MINUS = "a plain minus sign";

    /** Maps each confusable character to a description of its replacement. */
    private static final Map<Character, String> REPLACEMENTS = Map.ofEntries(
            Map.entry('\u00A0', SPACE),
            Map.entry('\u2002', SPACE),
            Map.entry('\u2003', SPACE),
            Map.entry('\u2007', SPACE),
            Map.entry('\u2009', SPACE),
            Map.entry('\u202F', SPACE),
            Map.entry('\u3000', SPACE),
            Map.entry('\u200B', "nothing"),
            Map.entry('\uFEFF', "nothing"),
            Map.entry('\u00AD', "nothing"),
            Map.entry('\u201C', QUOTE),
            Map.entry('\u201D', QUOTE),
            Map.entry('\u201E', QUOTE),
            Map.entry('\u2010', MINUS),
            Map.entry('\u2011', MINUS),
            Map.entry('\u2013', MINUS),
            Map.entry('\u2212', MINUS));

    private ConfusableCharacters() {}

    /** Returns a hint if a confusable character starts at the given byte offset. */
    static Optional<Reason> findHintAt(byte[] text, int offset, int end) {
        int length = Math.min(CHAR_BYTES_MAX, end - offset);
        if (length < 2 || text[offset] >= 0) {
            return Optional.empty();
        }
        return findHint(new String(text, offset, length, StandardCharsets.UTF_8).substring(0, 1));
    }

    /** Returns a hint for the first confusable character in a string, if any. */
    static Optional<Reason> findHint(String text) {
        return text.chars()
                .mapToObj(c -> (char) c)
                .filter(REPLACEMENTS::containsKey)
                .findFirst()
                .map(ConfusableCharacters::formatHint);
    }

    private static Reason formatHint(char character) {
        return Reason.ofPublic(
                "this is the character U+%04X (%s), probably copied from a web page or a document; write %s instead"
                        .formatted(
                                (int) character,
                                Character.getName(character).toLowerCase(Locale.ROOT),
                                REPLACEMENTS.get(character)));
    }
}
