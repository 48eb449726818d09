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
    private final List<String> generalErrors = new ArrayList<>();
    private final SortedMap<P, List<String>> errorsByLocation = new TreeMap<>();
    private final SortedMap<P, List<String>> warnings = new TreeMap<>();

    public void add(String error) {
        generalErrors.add(error);
    }

    public void add(P location, String error) {
        errorsByLocation.computeIfAbsent(location, key -> new ArrayList<>()).add(location + ": " + error);
    }

    /** Adds a warning, which does not make the input invalid. */
    public void addWarning(P location, String warning) {
        warnings.computeIfAbsent(location, key -> new ArrayList<>()).add(location + ": " + warning);
    }

    public boolean isEmpty() {
        return generalErrors.isEmpty() && errorsByLocation.isEmpty();
    }

    /** Returns one line per error: first the errors without a location, then the rest in location order. */
    public List<String> errors() {
        return Stream.concat(
                        generalErrors.stream(),
                        errorsByLocation.values().stream().flatMap(List::stream))
                .toList();
    }

    /** Returns one line per warning, in location order. */
    public List<String> warnings() {
        return warnings.values().stream().flatMap(List::stream).toList();
    }

    /** Returns all errors on one line. */
    @Override
    public String toString() {
        return String.join("; ", errors());
    }
}
