package dev.quorumgate.gateway.query;

import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Group;
import java.util.List;

/**
 * Evaluates selectors on groups or series for read requests. Regex matching caches megabytes of results, so only one
 * selection runs at a time.
 */
final class SelectorExecutor {
    private SelectorExecutor() {}

    /** A task that evaluates a selector through a {@link Selection}. */
    interface SelectionTask<T> {
        T run() throws SelectorTooExpensiveException, InvalidParameterException;
    }

    static synchronized <T> T runExclusively(SelectionTask<T> task)
            throws SelectorTooExpensiveException, InvalidParameterException {
        return task.run();
    }

    /** Removes the groups that a selector does not match. */
    static void retainMatching(List<Group> groups, GroupSelector selector) throws SelectorTooExpensiveException {
        if (!selector.matchers().isEmpty()) {
            retainMatching(groups, Selection.forRead(selector));
        }
    }

    private static synchronized void retainMatching(List<Group> groups, Selection selection)
            throws SelectorTooExpensiveException {
        int kept = 0;
        for (int i = 0; i < groups.size(); i++) {
            if (selection.isSelected(groups.get(i).key())) {
                groups.set(kept++, groups.get(i));
            }
        }
        groups.subList(kept, groups.size()).clear();
    }
}
