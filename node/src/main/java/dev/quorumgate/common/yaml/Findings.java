package dev.quorumgate.common.yaml;

import dev.quorumgate.common.text.Spelling;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * The mistakes in a file, and warnings, in the order of the file. All mistakes are reported together, so that they can be
 * corrected at once. The findings of {@code quorumgate doctor} are unrelated: rows of a table, including good results.
 */
public final class Findings {
    private static final int SHOWN_MAX = 40;

    private final List<Finding> all = new ArrayList<>();

    private record Finding(Place place, String text, boolean isProblem) {}

    public void problem(Place place, String text) {
        all.add(new Finding(place, text, true));
    }

    /** A warning; the file can be used. */
    public void warning(Place place, String text) {
        all.add(new Finding(place, text, false));
    }

    public boolean hasProblems() {
        return all.stream().anyMatch(Finding::isProblem);
    }

    public List<String> problems() {
        return lines(true);
    }

    public List<String> warnings() {
        return lines(false);
    }

    /** All problems in one line. */
    @Override
    public String toString() {
        return String.join("; ", problems());
    }

    /** A value for a message. If it is not a simple word it is left out, because it may be part of a misplaced secret. */
    public static String shown(String written) {
        return written.matches("[A-Za-z0-9_. -]{1," + SHOWN_MAX + "}") ? "'" + written + "'" : "something else";
    }

    /** A suggestion for a misspelled word. */
    public static String guess(String written, Collection<String> known) {
        String compared = written.substring(0, Math.min(written.length(), SHOWN_MAX));
        return "did you mean '" + Spelling.nearest(compared, List.copyOf(known)) + "'?";
    }

    private List<String> lines(boolean areProblems) {
        return all.stream()
                .filter(each -> each.isProblem == areProblems)
                .sorted(Comparator.comparingInt((Finding each) -> each.place.line())
                        .thenComparingInt(each -> each.place.column()))
                .map(each -> each.place + ": " + each.text)
                .toList();
    }
}
