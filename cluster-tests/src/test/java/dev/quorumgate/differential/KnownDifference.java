package dev.quorumgate.differential;

import dev.quorumgate.differential.wire.Request;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * An intentional, documented difference between Quorumgate and the Pushgateway.
 *
 * @param row the start of the matching table row in {@code docs/reference/differences.md}
 * @param reason why Quorumgate differs
 * @param aspects the parts of the response, or of the following scrape, that may differ
 * @param condition matches, as narrowly as possible, the steps in which the difference occurs and Quorumgate behaves as
 *     intended
 * @param mode the mode in which to run {@code example}
 * @param example the shortest request sequence whose last request shows the difference
 */
public record KnownDifference(
        String name,
        String row,
        String reason,
        Set<ComparedAspect> aspects,
        Predicate<SequenceStep> condition,
        GatewayMode mode,
        List<Request> example) {
    public KnownDifference {
        aspects = Set.copyOf(aspects);
        example = List.copyOf(example);
    }

    @Override
    public String toString() {
        return name;
    }
}
