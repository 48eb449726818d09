package dev.quorumgate.gateway.scrape;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.view.Groups;
import dev.quorumgate.state.view.SharedFamily;
import java.util.function.Predicate;

/** Divides the families of a view into blocks. Each block exists only while it is visited. */
final class Blocks {
    private final Groups view;
    private final boolean isViewPartial;
    private final ScrapeCache cache;

    Blocks(Groups view, ScrapeCache cache) {
        this.view = view;
        this.isViewPartial = view.isPartial();
        this.cache = cache;
    }

    /** Returns whether the family is exposed for any group of the view. */
    boolean hasAny(SharedFamily family) {
        return !family.isWithheld() && !(isViewPartial && allMatch(family, family.type(), block -> false));
    }

    /**
     * Visits the exposed blocks of a family in the order of the scrape, until one fails the test.
     *
     * @param type the exposed type
     */
    boolean allMatch(SharedFamily family, MetricType type, Predicate<Block> test) {
        for (SharedFamily.Holders holders : family.exposed()) {
            for (Leaf<GroupingKey, Integer> leaf : holders.byKey()) {
                Block block = new Block(view, isViewPartial, family.name(), type, leaf, cache);
                if (block.isInView() && !test.test(block)) {
                    return false;
                }
            }
        }
        return true;
    }
}
