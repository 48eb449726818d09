package dev.quorumgate.common.text;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Collects the errors and warnings in user input, so that the user sees and can fix them all at once.
 *
 * @param <P> the location of an error, such as a flag or a line in a file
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

    /** Adds a warning, which does not make the input invalid. */
    public void warn(P place, String warning) {
        warnings.computeIfAbsent(place, any -> new ArrayList<>()).add(place + ": " + warning);
    }

    public boolean isEmpty() {
        return withoutPlace.isEmpty() && byPlace.isEmpty();
    }

    /** Returns one line per error: first the errors without a location, then the rest in location order. */
    public List<String> all() {
        return Stream.concat(withoutPlace.stream(), byPlace.values().stream().flatMap(List::stream))
                .toList();
    }

    /** Returns one line per warning, in location order. */
    public List<String> warnings() {
        return warnings.values().stream().flatMap(List::stream).toList();
    }

    /** Returns all errors on one line. */
    @Override
    public String toString() {
        return String.join("; ", all());
    }
}
