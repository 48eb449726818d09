package dev.quorumgate.common.text;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The problems in something that a user wrote. They are reported together, so that the user can correct them together.
 *
 * @param <P> the place of a problem, such as a flag or a line of a file
 */
public final class ValidationErrors<P extends Comparable<? super P>> {
    private final List<String> withoutPlace = new ArrayList<>();
    private final SortedMap<P, List<String>> byPlace = new TreeMap<>();
    private final SortedMap<P, List<String>> warnings = new TreeMap<>();

    public void add(String problem) {
        withoutPlace.add(problem);
    }

    public void add(P place, String problem) {
        byPlace.computeIfAbsent(place, any -> new ArrayList<>()).add(place + ": " + problem);
    }

    /** Adds a warning, which is no problem: what the user wrote can be used. */
    public void warn(P place, String warning) {
        warnings.computeIfAbsent(place, any -> new ArrayList<>()).add(place + ": " + warning);
    }

    public boolean isEmpty() {
        return withoutPlace.isEmpty() && byPlace.isEmpty();
    }

    /** One line each: first those without a place, then the others in the order of their places. */
    public List<String> all() {
        return Stream.concat(withoutPlace.stream(), byPlace.values().stream().flatMap(List::stream))
                .toList();
    }

    /** One line each, in the order of their places. */
    public List<String> warnings() {
        return warnings.values().stream().flatMap(List::stream).toList();
    }

    /** All problems in one line. */
    @Override
    public String toString() {
        return String.join("; ", all());
    }
}
