package dev.quorumgate.clustertests.promises;

import java.util.function.Predicate;
import java.util.stream.Stream;

/** The intended incompatibilities with the previous release. Each has an upgrade step in the changelog. */
@SuppressWarnings("ImmutableEnumChecker") // the predicates are stateless
enum IntendedChange {
    ;

    private final Predicate<ComparisonStep> appliesTo;

    IntendedChange(Predicate<ComparisonStep> appliesTo) {
        this.appliesTo = appliesTo;
    }

    static boolean explains(ComparisonStep step) {
        return Stream.of(values()).anyMatch(change -> change.appliesTo.test(step));
    }
}
