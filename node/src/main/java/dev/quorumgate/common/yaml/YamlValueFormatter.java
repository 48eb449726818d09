package dev.quorumgate.common.yaml;

import dev.quorumgate.common.text.SpellingSuggestions;
import java.util.Collection;
import java.util.List;

/** Formats user-supplied YAML keys and values for error messages. */
public final class YamlValueFormatter {
    private static final int SHOWN_MAX = 40;

    private YamlValueFormatter() {}

    /**
     * Quotes a value for an error message. Returns a placeholder unless the value is short and looks like plain words,
     * because it may be part of a misplaced secret.
     */
    public static String shown(String written) {
        return written.matches("[A-Za-z0-9_. -]{1," + SHOWN_MAX + "}") ? "'" + written + "'" : "something else";
    }

    /** Returns a "did you mean" suggestion with the closest match for a misspelled word. */
    public static String guess(String written, Collection<String> known) {
        String compared = written.substring(0, Math.min(written.length(), SHOWN_MAX));
        return "did you mean '" + SpellingSuggestions.nearest(compared, List.copyOf(known)) + "'?";
    }
}
