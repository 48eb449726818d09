package dev.quorumgate.state.delta;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.command.NameClashes;
import dev.quorumgate.state.view.FamilyIndexEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds {@linkplain NameClashes name clashes} between stored families, such as a histogram {@code x} and a gauge
 * {@code x_count}, and decides which family is exposed.
 */
final class NameClashResolver {
    private NameClashResolver() {}

    /** Returns the index entries whose exposed sample names clash with the given entry, sorted by name. */
    static List<FamilyIndexEntry> findClashes(
            FamilyIndexEntry indexEntry, SortedTree<String, FamilyIndexEntry> byName) {
        List<FamilyIndexEntry> colliding = new ArrayList<>();
        for (NameClashes.CollidingFamily other :
                NameClashes.find(indexEntry.name(), indexEntry.type(), name -> typeOf(byName.get(name)))) {
            colliding.add(Objects.requireNonNull(byName.get(other.name())));
        }
        return colliding;
    }

    private static @Nullable MetricType typeOf(@Nullable FamilyIndexEntry family) {
        return family == null ? null : family.type();
    }

    /**
     * Returns whether {@code first} takes precedence over {@code second}, and therefore hides it if their names clash.
     */
    static boolean precedes(FamilyIndexEntry first, FamilyIndexEntry second) {
        long since = first.exposedSince();
        long otherSince = second.exposedSince();
        return since != otherSince ? since < otherSince : CodePointOrder.compare(first.name(), second.name()) < 0;
    }
}
