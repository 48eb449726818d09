package dev.quorumgate.common.text;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Suggests corrections for misspelled words. */
public final class SpellingSuggestions {
    private SpellingSuggestions() {}

    /** Returns the candidate that is most similar to the input, preferring candidates that start with the input. */
    public static String findClosest(String input, List<String> candidates) {
        return candidates.stream()
                .min(Comparator.comparing((String word) -> !word.startsWith(input))
                        .thenComparing(word -> editDistance(word, input)))
                .orElseThrow();
    }

    /** Returns the candidate closest to the input, or empty if more than half of the characters differ. */
    public static Optional<String> findLikelyMatch(String input, List<String> candidates) {
        return Optional.of(findClosest(input, candidates))
                .filter(word -> editDistance(word, input) <= Math.max(word.length(), input.length()) / 2);
    }

    /**
     * Returns whether at most {@code editsMax} replaced, inserted or deleted characters turn the input into the word.
     */
    public static boolean isNear(String input, String word, int editsMax) {
        return Math.abs(input.length() - word.length()) <= editsMax && editDistance(word, input) <= editsMax;
    }

    /** Returns the Levenshtein distance: the number of characters to replace, insert or delete. */
    private static int editDistance(String a, String b) {
        int[] previous = new int[b.length() + 1];
        Arrays.setAll(previous, i -> i);
        for (int i = 1; i <= a.length(); i++) {
            int[] current = new int[b.length() + 1];
            current[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = previous[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(replaced, Math.min(previous[j], current[j - 1]) + 1);
            }
            previous = current;
        }
        return previous[b.length()];
    }
}
