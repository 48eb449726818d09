package dev.quorumgate.gateway.scrape;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.StateView;
import java.util.function.Predicate;

/** Divides the families of a view into blocks. Each block exists only while it is visited. */
final class ScrapeBlocks {
    private final StateView view;
    private final boolean isViewPartial;
    private final ScrapeCache cache;

    ScrapeBlocks(StateView view, ScrapeCache cache) {
        this.view = view;
        this.isViewPartial = view.isPartial();
        this.cache = cache;
    }

    /** Returns whether the family is exposed for any group of the view. */
    boolean hasAny(FamilyIndexEntry family) {
        return !family.isWithheld() && !(isViewPartial && allMatch(family, family.type(), block -> false));
    }

    /**
     * Visits the exposed blocks of a family in the order of the scrape, until one fails the test.
     *
     * @param type the exposed type
     */
    boolean allMatch(FamilyIndexEntry family, MetricType type, Predicate<ScrapeBlock> test) {
        for (FamilyIndexEntry.Holders holders : family.exposed()) {
            for (Leaf<GroupingKey, Integer> leaf : holders.byKey()) {
                ScrapeBlock block = new ScrapeBlock(view, isViewPartial, family.name(), type, leaf, cache);
                if (block.isInView() && !test.test(block)) {
                    return false;
                }
            }
        }
        return true;
    }
}
