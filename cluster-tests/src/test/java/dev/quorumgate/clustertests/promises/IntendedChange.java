package dev.quorumgate.clustertests.promises;

import java.util.List;
import java.util.function.Predicate;

/** The intended incompatibilities with the previous release. Each has an upgrade step in the changelog. */
final class IntendedChange {
    private static final List<Predicate<ComparisonStep>> ALL = List.of();

    private IntendedChange() {}

    static boolean explains(ComparisonStep step) {
        return ALL.stream().anyMatch(change -> change.test(step));
    }
}
