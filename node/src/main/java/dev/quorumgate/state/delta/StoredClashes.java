package dev.quorumgate.state.delta;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.command.NameClashes;
import dev.quorumgate.state.view.SharedFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the {@linkplain NameClashes clashes} between stored families, and decides which of them is exposed. */
final class StoredClashes {
    private StoredClashes() {}

    /** Returns the families whose exposed type collides with that of {@code named}, sorted by name. */
    static List<SharedFamily> of(SharedFamily named, SortedTree<String, SharedFamily> byName) {
        List<SharedFamily> colliding = new ArrayList<>();
        for (NameClashes.Colliding other :
                NameClashes.of(named.name(), named.type(), name -> typeOf(byName.get(name)))) {
            colliding.add(Objects.requireNonNull(byName.get(other.name())));
        }
        return colliding;
    }

    private static @Nullable MetricType typeOf(@Nullable SharedFamily family) {
        return family == null ? null : family.type();
    }

    /** Returns whether {@code first} hides {@code second} if they collide. */
    static boolean precedes(SharedFamily first, SharedFamily second) {
        long since = first.exposedSince();
        long otherSince = second.exposedSince();
        return since != otherSince ? since < otherSince : CodePointOrder.compare(first.name(), second.name()) < 0;
    }
}
