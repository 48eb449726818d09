package dev.quorumgate.common.yaml;

import dev.quorumgate.common.text.SpellingSuggestions;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/** Formats user-supplied YAML keys and values for error messages. */
public final class YamlValueFormatter {
    private static final int LENGTH_MAX = 40;
    private static final Pattern PLAIN_WORDS = Pattern.compile("[A-Za-z0-9_. -]{1," + LENGTH_MAX + "}");

    private YamlValueFormatter() {}

    /**
     * Quotes a value for an error message. Returns a placeholder unless the value is short and looks like plain words,
     * because it may be part of a misplaced secret.
     */
    public static String quoteOrRedact(String value) {
        return PLAIN_WORDS.matcher(value).matches() ? "'" + value + "'" : "something else";
    }

    /** Returns a "did you mean" suggestion with the closest match for a misspelled word. */
    public static String suggestSpelling(String value, Collection<String> candidates) {
        String truncated = value.substring(0, Math.min(value.length(), LENGTH_MAX));
        return "did you mean '" + SpellingSuggestions.findClosest(truncated, List.copyOf(candidates)) + "'?";
    }
}
