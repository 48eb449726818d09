package dev.quorumgate.state.select;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;

/**
 * Finds the groups that a selector matches, and fails if pattern matching would exceed a step limit. A match costs the
 * pattern's instruction count times the value's length plus one. Results are cached by label value. Single-use and not
 * thread-safe.
 *
 * <p>A failure affects what a replica stores, so the step count, evaluation order, caching and RE2J's program sizes are
 * part of the log format. The command carries the limit.
 */
public final class Selection {
    /**
     * The highest allowed limit on matching steps: about one second for the worst patterns on an idle core. Patterns
     * such as {@code (?:a?){480}z} are slow even in RE2J. The limit allows an ordinary pattern on 250,000 host names.
     */
    public static final long STEPS_MAX = 100_000_000;

    /**
     * The step limit for a single match in a command that spans several log entries, because a match cannot be paused.
     */
    private static final long MATCH_STEPS_MAX = 8_000_000;

    /** The maximum number of cached match results, across all patterns. */
    public static final int CACHE_SIZE_MAX = 100_000;

    /** How many times fewer steps a match costs outside the state machine, if it needs only string comparisons. */
    private static final long STRING_SPEEDUP = 64;

    private final List<LabelMatcher> matchers;
    private final List<Map<String, Boolean>> matchCache = new ArrayList<>();
    private final long stepsMax;
    private long matchStepsMax = Long.MAX_VALUE;
    private boolean discountsStrings;
    private long steps;
    private int cacheSize;
    private long groupsVisited;

    /** Creates a selection that may use at most {@code stepsMax} pattern matching steps. */
    public Selection(GroupSelector selector, long stepsMax) {
        this.matchers = selector.matchersByCost();
        this.stepsMax = stepsMax;
        matchers.forEach(unused -> matchCache.add(new HashMap<>()));
    }

    /** Returns a selection that tests a command's selector before the command is appended to the log. */
    public static Selection forCommand(GroupSelector selector) {
        Selection selection = new Selection(selector, STEPS_MAX);
        selection.matchStepsMax = MATCH_STEPS_MAX;
        return selection;
    }

    /** Returns a selection for a read request. It counts fewer steps for a match that does not need RE2J. */
    public static Selection forRead(GroupSelector selector) {
        Selection selection = new Selection(selector, STEPS_MAX);
        selection.discountsStrings = true;
        return selection;
    }

    /**
     * Checks that the selector of a new rule or grant is fast enough for the stored groups.
     *
     * @param keyBytes the sizes of the groups' encoded keys, which spare most selectors the test
     */
    public static void checkForRules(
            GroupSelector selector, SortedTree<GroupingKey, ?> byKey, IntSummaryStatistics keyBytes)
            throws SelectorTooExpensiveException {
        long programSize = selector.programSize();
        if (programSize * keyBytes.getSum() > STEPS_MAX || programSize * keyBytes.getMax() > MATCH_STEPS_MAX) {
            Selection selection = forRead(selector);
            selection.matchStepsMax = MATCH_STEPS_MAX;
            selection.selectFrom(byKey);
        }
    }

    /** Returns the selected groups, in the order of their keys. */
    public <G> List<G> selectFrom(SortedTree<GroupingKey, G> byKey) throws SelectorTooExpensiveException {
        List<G> selected = new ArrayList<>();
        for (Leaf<GroupingKey, G> leaf : byKey) {
            for (int i = 0; i < leaf.size(); i++) {
                if (isSelected(leaf.key(i))) {
                    selected.add(leaf.value(i));
                }
            }
        }
        return selected;
    }

    /** Returns whether the group with this key is selected. */
    public boolean isSelected(GroupingKey key) throws SelectorTooExpensiveException {
        return isSelected(key.labels());
    }

    /** Returns whether a group or a series with these labels is selected. */
    public boolean isSelected(List<Label> labels) throws SelectorTooExpensiveException {
        groupsVisited++;
        for (int i = 0; i < matchers.size(); i++) {
            if (!matches(i, matchers.get(i).findLabelValue(labels))) {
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
        Boolean cached = matchCache.get(position).get(value);
        if (cached != null) {
            return cached;
        }
        long cost = matcher.programSize() * (value.length() + 1L);
        chargeMatchCost(discountsStrings && matcher.isDecidedByStrings(value) ? cost / STRING_SPEEDUP : cost);
        boolean matches = matcher.matches(value);
        if (cacheSize < CACHE_SIZE_MAX) {
            matchCache.get(position).put(value, matches);
            cacheSize++;
        }
        return matches;
    }

    private void chargeMatchCost(long cost) throws SelectorTooExpensiveException {
        if (cost > stepsMax - steps) {
            // This message is part of a log entry's result, so it must not change between versions.
            throw new SelectorTooExpensiveException("the patterns take too long to match: " + (steps + cost)
                    + " steps for the first " + groupsVisited + " groups, at most " + stepsMax
                    + " are possible (a match takes the size of the pattern times the length of the value); use simpler"
                    + " patterns, or fewer, or choose among fewer groups by an equality such as job=\"x\", which is"
                    + " looked at first");
        }
        if (cost > matchStepsMax) {
            throw new SelectorTooExpensiveException(
                    "a pattern takes too long to match one very long label value: " + cost
                            + " steps, at most " + matchStepsMax
                            + " are possible (a match takes the size of the pattern times the length of the value); use a simpler"
                            + " pattern, or exclude that group by an equality such as job=\"x\", which is looked at first");
        }
        steps += cost;
    }
}
