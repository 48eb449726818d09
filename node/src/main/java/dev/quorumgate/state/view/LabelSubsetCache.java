package dev.quorumgate.state.view;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Caches the results of {@link LabelNameSets#containedIn} until the label name sets change. Most families in a push
 * have the same label names.
 */
public final class LabelSubsetCache {
    private final Supplier<LabelNameSets> current;
    private final Map<List<String>, List<LabelNameSets.Contained>> byNames = new TreeMap<>(LabelNameSets.BY_NAMES);

    // The inputs for which the cached results are valid.
    private LabelNameSets sets = LabelNameSets.EMPTY;
    private List<String> except = List.of();

    private long stepsOfFailedTrials;

    public LabelSubsetCache(Supplier<LabelNameSets> current) {
        this.current = current;
    }

    /**
     * Returns the result of {@link LabelNameSets#containedIn}, and caches it if the search completes within the budget.
     */
    public List<LabelNameSets.Contained> of(List<String> names, List<String> ownNames, WorkBudget trial) {
        forgetUnless(ownNames);
        List<LabelNameSets.Contained> known = byNames.get(names);
        if (known != null) {
            return known;
        }
        List<LabelNameSets.Contained> found = sets.containedIn(names, except, trial);
        if (trial.isExceeded()) {
            stepsOfFailedTrials += trial.spent();
        } else {
            byNames.put(names, found);
        }
        return found;
    }

    /**
     * Returns the work units spent on searches that exceeded their budget. Giving the next search at least this budget
     * doubles the total on each failure, so few searches fail.
     */
    public long stepsOfFailedTrials() {
        return stepsOfFailedTrials;
    }

    /** Clears the cache if the label name sets or the pushed group's label names have changed. */
    private void forgetUnless(List<String> ownNames) {
        if (current.get() != sets || !ownNames.equals(except)) {
            sets = current.get();
            except = ownNames;
            byNames.clear();
            stepsOfFailedTrials = 0;
        }
    }
}
