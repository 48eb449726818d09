package dev.quorumgate.gateway.scrape;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.StateView;
import java.util.Optional;
import java.util.function.Predicate;

/** Splits the metric families of a state view into {@link ScrapeBlock}s. Each block exists only while it is visited. */
final class ScrapeBlocks {
    private final StateView view;
    private final boolean isViewFiltered;
    private final ScrapeCache cache;

    ScrapeBlocks(StateView view, ScrapeCache cache) {
        this.view = view;
        this.isViewFiltered = view.isFiltered();
        this.cache = cache;
    }

    /** Returns whether the family is exposed for any group in the state view. */
    boolean isExposed(FamilyIndexEntry family) {
        return !family.isWithheld() && !(isViewFiltered && allMatch(family, family.type(), block -> false));
    }

    /**
     * Returns the HELP text to expose. All groups share the latest one, so a filtered view uses it only if one of its
     * own groups has it, and otherwise falls back to theirs.
     */
    Optional<String> findHelp(FamilyIndexEntry family) {
        if (!isViewFiltered || family.help().isEmpty()) {
            return family.help();
        }
        String[] own = {""};
        boolean isForeign = allMatch(
                family,
                family.type(),
                block -> block.allMatch(metrics -> {
                    own[0] = metrics.metadata()
                            .help()
                            .filter(help -> !help.isEmpty())
                            .orElse(own[0]);
                    return !metrics.metadata().help().equals(family.help());
                }));
        return isForeign ? Optional.of(own[0]).filter(help -> !help.isEmpty()) : family.help();
    }

    /**
     * Returns whether all exposed blocks of a family match the predicate. Visits the blocks in scrape order, and stops
     * at the first mismatch.
     *
     * @param type the metric type to expose
     */
    boolean allMatch(FamilyIndexEntry family, MetricType type, Predicate<ScrapeBlock> predicate) {
        for (FamilyIndexEntry.TypedGroups holders : family.exposedGroups()) {
            for (Leaf<GroupingKey, Integer> leaf : holders.byKey()) {
                ScrapeBlock block = new ScrapeBlock(view, isViewFiltered, family.name(), type, leaf, cache);
                if (block.isInView() && !predicate.test(block)) {
                    return false;
                }
            }
        }
        return true;
    }
}
