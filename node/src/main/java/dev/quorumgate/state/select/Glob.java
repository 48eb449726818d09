package dev.quorumgate.state.select;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Literal text with wildcards, which stands for one alternative of a pattern. Immutable.
 *
 * <p>In the source text of a glob, the wildcards are lone surrogates, which no literal contains.
 */
final class Glob {
    /** Stands for {@code .*}. */
    static final char ANY = '\ud800';

    /** Stands for {@code .+}. */
    static final char NON_EMPTY = '\ud801';

    /** Stands for a part that only RE2J can match, such as {@code [0-9]+}. Matches like {@link #ANY}. */
    static final char UNKNOWN = '\ud802';

    /** The text before, between and after the wildcards. Only the first and the last literal can be empty. */
    private final String[] literals;

    /** The minimum number of characters before each literal, which is 0 or 1. */
    private final int[] gaps;

    private final boolean isExact;

    private Glob(String[] literals) {
        this.literals = literals;
        this.gaps = new int[literals.length];
        this.isExact = true;
    }

    /** Returns a glob for any text, even with surrogate pairs. */
    static Glob ofLiteral(String text) {
        return new Glob(new String[] {text});
    }

    Glob(String source) {
        List<String> parts = new ArrayList<>();
        List<Integer> partGaps = new ArrayList<>(List.of(0));
        boolean hasLongGap = false;
        int start = 0;
        for (int i = 0; i < source.length(); i++) {
            if (Character.isSurrogate(source.charAt(i))) {
                if (i > start || i == 0) {
                    parts.add(source.substring(start, i));
                    partGaps.add(0);
                }
                if (source.charAt(i) == NON_EMPTY) {
                    // Two chars may be one code point, so a longer gap is left to RE2J.
                    hasLongGap |= partGaps.set(partGaps.size() - 1, 1) > 0;
                }
                start = i + 1;
            }
        }
        parts.add(source.substring(start));
        this.literals = parts.toArray(String[]::new);
        this.gaps = partGaps.stream().mapToInt(Integer::intValue).toArray();
        this.isExact = !hasLongGap && source.indexOf(UNKNOWN) < 0;
    }

    /** Returns true if the glob matches the same values as its alternative, and false if it may match more. */
    boolean isExact() {
        return isExact;
    }

    boolean matches(String value) {
        int last = literals.length - 1;
        if (last == 0) {
            return value.equals(literals[0]);
        }
        if (!value.startsWith(literals[0]) || !value.endsWith(literals[last])) {
            return false;
        }
        // The leftmost occurrence leaves the most room for the later literals, so there is no backtracking.
        int position = literals[0].length();
        for (int i = 1; i < last; i++) {
            int found = value.indexOf(literals[i], position + gaps[i]);
            if (found < 0) {
                return false;
            }
            position = found + literals[i].length();
        }
        return position + gaps[last] + literals[last].length() <= value.length();
    }

    /** Returns the text that every matching value starts with. */
    String prefix() {
        return literals[0];
    }

    /** Returns whether the glob has no wildcard, and so matches only its {@link #prefix}. */
    boolean isLiteral() {
        return literals.length == 1;
    }

    int length() {
        return Stream.of(literals).mapToInt(String::length).sum();
    }
}
