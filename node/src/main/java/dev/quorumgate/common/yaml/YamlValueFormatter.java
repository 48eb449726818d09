package dev.quorumgate.common.yaml;

import dev.quorumgate.common.text.SpellingSuggestions;
import java.util.Collection;
import java.util.List;

/** Shows what a user has written in the message about it. */
public final class YamlValueFormatter {
    private static final int SHOWN_MAX = 40;

    private YamlValueFormatter() {}

    /** A value for a message. If it is not a simple word it is left out, because it may be part of a misplaced secret. */
    public static String shown(String written) {
        return written.matches("[A-Za-z0-9_. -]{1," + SHOWN_MAX + "}") ? "'" + written + "'" : "something else";
    }

    /** A suggestion for a misspelled word. */
    public static String guess(String written, Collection<String> known) {
        String compared = written.substring(0, Math.min(written.length(), SHOWN_MAX));
        return "did you mean '" + SpellingSuggestions.nearest(compared, List.copyOf(known)) + "'?";
    }
}
