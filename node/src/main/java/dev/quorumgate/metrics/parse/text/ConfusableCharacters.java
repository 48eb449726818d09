package dev.quorumgate.metrics.parse.text;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Provides error hints for invisible and look-alike Unicode characters, which occur in text copied from a web page or
 * document.
 */
final class ConfusableCharacters {
    private static final int BYTES_MAX = 3;
    private static final String BLANK = "a space";
    private static final String QUOTE = "a plain double quote";
    private static final String MINUS = "a plain minus sign";

    /** Maps each confusable character to a description of its replacement. */
    private static final Map<Character, String> MEANT = Map.ofEntries(
            Map.entry('\u00A0', BLANK),
            Map.entry('\u2002', BLANK),
            Map.entry('\u2003', BLANK),
            Map.entry('\u2007', BLANK),
            Map.entry('\u2009', BLANK),
            Map.entry('\u202F', BLANK),
            Map.entry('\u3000', BLANK),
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
    static Optional<String> at(byte[] text, int place, int end) {
        int length = Math.min(BYTES_MAX, end - place);
        if (length < 2 || text[place] >= 0) {
            return Optional.empty();
        }
        return in(new String(text, place, length, StandardCharsets.UTF_8).substring(0, 1));
    }

    /** Returns a hint for the first confusable character in a string, if any. */
    static Optional<String> in(String text) {
        return text.chars()
                .mapToObj(c -> (char) c)
                .filter(MEANT::containsKey)
                .findFirst()
                .map(ConfusableCharacters::advice);
    }

    private static String advice(char found) {
        return "this is the character U+%04X (%s), probably copied from a web page or a document; write %s instead"
                .formatted((int) found, Character.getName(found).toLowerCase(Locale.ROOT), MEANT.get(found));
    }
}
