package dev.quorumgate.state.select;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the groups that a selector matches, and counts the steps of its patterns. A match takes as many steps as its program has
 * instructions, for each character of the value and one more. Results for values are remembered. If the limit would be exceeded,
 * the search fails. For one thread, and for one use.
 *
 * <p>This failure decides what a replica stores. So the way of counting, the order and the remembered results are part of the log
 * format, and so is the size of programs in RE2J. The limit is part of the command.
 */
public final class Selection {
    /** The highest limit: about a second for the worst patterns on an idle core. */
    public static final long STEPS_MAX = 100_000_000;

    /** The highest limit for one match of a command that takes effect in steps, because a step cannot end within a match. */
    private static final long MATCH_STEPS_MAX = 8_000_000;

    /** Number of values whose results are remembered, for all patterns together. */
    public static final int REMEMBERED_MAX = 100_000;

    private final List<LabelMatcher> matchers;
    private final List<Map<String, Boolean>> known = new ArrayList<>();
    private final long stepsMax;
    private long matchStepsMax = Long.MAX_VALUE;
    private long steps;
    private int remembered;
    private long groups;

    /** @param stepsMax limit for the steps of the patterns */
    public Selection(GroupSelector selector, long stepsMax) {
        this.matchers = selector.cheapestFirst();
        this.stepsMax = stepsMax;
        matchers.forEach(any -> known.add(new HashMap<>()));
    }

    /** Returns a selection that tries a selector before it gets into the log. */
    public static Selection forCommand(GroupSelector selector) {
        Selection selection = new Selection(selector, STEPS_MAX);
        selection.matchStepsMax = MATCH_STEPS_MAX;
        return selection;
    }

    /** Returns the selected groups, in the order of their keys. */
    public <G> List<G> from(SortedTree<GroupingKey, G> byKey) throws SelectorTooExpensiveException {
        List<G> chosen = new ArrayList<>();
        for (Leaf<GroupingKey, G> leaf : byKey) {
            for (int i = 0; i < leaf.size(); i++) {
                if (chooses(leaf.key(i))) {
                    chosen.add(leaf.value(i));
                }
            }
        }
        return chosen;
    }

    /** Returns whether the group with this key is selected. */
    public boolean chooses(GroupingKey key) throws SelectorTooExpensiveException {
        return chooses(key.labels());
    }

    /** Returns whether a group or a series with these labels is selected. */
    public boolean chooses(List<Label> labels) throws SelectorTooExpensiveException {
        groups++;
        for (int i = 0; i < matchers.size(); i++) {
            if (!matches(i, matchers.get(i).valueIn(labels))) {
                return false;
            }
        }
        return true;
    }

    private boolean matches(int position, String value) throws SelectorTooExpensiveException {
        LabelMatcher matcher = matchers.get(position);
        if (!matcher.operator().hasPattern()) {
            return matcher.matches(value);
        }
        Boolean before = known.get(position).get(value);
        if (before != null) {
            return before;
        }
        take(matcher.programSize() * (value.length() + 1L));
        boolean matches = matcher.matches(value);
        if (remembered < REMEMBERED_MAX) {
            known.get(position).put(value, matches);
            remembered++;
        }
        return matches;
    }

    private void take(long more) throws SelectorTooExpensiveException {
        if (more > stepsMax - steps) {
            // The result of a log entry includes this text, and must not change with the version.
            throw new SelectorTooExpensiveException("the patterns take too long to match: " + (steps + more)
                    + " steps for the first " + groups + " groups, at most " + stepsMax
                    + " are possible (a match takes the size of the pattern times the length of the value); use simpler"
                    + " patterns, or fewer, or choose among fewer groups by an equality such as job=\"x\", which is"
                    + " looked at first");
        }
        if (more > matchStepsMax) {
            throw new SelectorTooExpensiveException(
                    "a pattern takes too long to match one very long label value: " + more
                            + " steps, at most " + matchStepsMax
                            + " are possible (a match takes the size of the pattern times the length of the value); use a simpler"
                            + " pattern, or exclude that group by an equality such as job=\"x\", which is looked at first");
        }
        steps += more;
    }
}
