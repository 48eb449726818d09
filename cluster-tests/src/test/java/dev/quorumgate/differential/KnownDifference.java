package dev.quorumgate.differential;

import dev.quorumgate.differential.wire.Request;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * An intended difference.
 *
 * @param row beginning of its row in {@code docs/differences.md}
 * @param reason why Quorumgate differs
 * @param aspects of the response, or of the scrape after it, that may differ
 * @param when whether a step is such a case and Quorumgate behaves as intended, as narrow as possible
 * @param mode in which {@code example} shows it
 * @param example the shortest requests that show it with the last one
 */
public record KnownDifference(
        String name,
        String row,
        String reason,
        Set<Aspect> aspects,
        Predicate<Step> when,
        Mode mode,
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
