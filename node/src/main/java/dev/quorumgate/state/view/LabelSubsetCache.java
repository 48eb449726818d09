package dev.quorumgate.state.view;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Caches the results of {@link LabelNameSets#findSubsets} until the label name sets change. Most families in a push
 * have the same label names.
 */
public final class LabelSubsetCache {
    private final Supplier<LabelNameSets> current;
    private final Map<List<String>, List<LabelNameSets.Subset>> byNames = new TreeMap<>(LabelNameSets.BY_NAMES);

    // The inputs for which the cached results are valid.
    private LabelNameSets sets = LabelNameSets.EMPTY;
    private List<String> except = List.of();

    private long abortedSearchWork;

    public LabelSubsetCache(Supplier<LabelNameSets> current) {
        this.current = current;
    }

    /**
     * Returns the result of {@link LabelNameSets#findSubsets}, and caches it if the search completes within the budget.
     */
    public List<LabelNameSets.Subset> findSubsets(List<String> names, List<String> groupLabelNames, WorkBudget budget) {
        clearIfStale(groupLabelNames);
        List<LabelNameSets.Subset> cached = byNames.get(names);
        if (cached != null) {
            return cached;
        }
        List<LabelNameSets.Subset> found = sets.findSubsets(names, except, budget);
        if (budget.isExceeded()) {
            abortedSearchWork += budget.unitsSpent();
        } else {
            byNames.put(names, found);
        }
        return found;
    }

    /**
     * Returns the work units spent on searches that exceeded their budget. Giving the next search at least this budget
     * doubles the total on each failure, so few searches fail.
     */
    public long abortedSearchWork() {
        return abortedSearchWork;
    }

    /** Clears the cache if the label name sets or the pushed group's label names have changed. */
    private void clearIfStale(List<String> groupLabelNames) {
        if (current.get() != sets || !groupLabelNames.equals(except)) {
            sets = current.get();
            except = groupLabelNames;
            byNames.clear();
            abortedSearchWork = 0;
        }
    }
}
