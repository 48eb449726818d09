package dev.quorumgate.state.view;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Remembers the results of {@link LabelNameSets#containedIn} while the sets stay the same. The families of a push mostly have the same label names. */
public final class LabelSubsetCache {
    private final Supplier<LabelNameSets> current;
    private final Map<List<String>, List<LabelNameSets.Contained>> byNames = new TreeMap<>(LabelNameSets.BY_NAMES);

    // The results are valid for these.
    private LabelNameSets sets = LabelNameSets.EMPTY;
    private List<String> except = List.of();

    private long stepsOfFailedTrials;

    public LabelSubsetCache(Supplier<LabelNameSets> current) {
        this.current = current;
    }

    /** See {@link LabelNameSets#containedIn}. */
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

    /** Returns the work that has given no result. A trial with at least this limit doubles it, so few trials fail. */
    public long stepsOfFailedTrials() {
        return stepsOfFailedTrials;
    }

    /** Forgets the results unless they are for the current sets and for a group with these label names. */
    private void forgetUnless(List<String> ownNames) {
        if (current.get() != sets || !ownNames.equals(except)) {
            sets = current.get();
            except = ownNames;
            byNames.clear();
            stepsOfFailedTrials = 0;
        }
    }
}
