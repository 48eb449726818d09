package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorMatcher;
import java.util.HashMap;
import java.util.Map;

/**
 * Matches selectors while one log entry is applied, and meters the work. Pattern results are cached, because many
 * groups share label values. The cache starts empty for each entry, so all nodes count the same work. Not thread-safe.
 */
public final class MeteredSelectorMatcher implements SelectorMatcher {
    /** The number of pattern instructions per input character that cost one {@link EntryWorkMeter} work unit. */
    private static final long INSTRUCTIONS_PER_STEP = 8;

    private static final long LABEL_BYTES = 8;
    private static final long PATTERN_STEPS = 2;

    private final EntryWorkMeter work;
    private final Map<LabelMatcher, Map<String, Boolean>> known = new HashMap<>();
    private int remembered;

    public MeteredSelectorMatcher(EntryWorkMeter work) {
        this.work = work;
    }

    @Override
    public boolean matches(GroupSelector selector, GroupingKey key) {
        work.spendExcused(EntryWorkMeter.Kind.RULES, 0, LABEL_BYTES);
        for (LabelMatcher matcher : selector.cheapestFirst()) {
            String value = matcher.valueIn(key);
            work.spendExcused(
                    EntryWorkMeter.Kind.RULES, 0, LABEL_BYTES * key.labels().size() + value.length() / 4);
            if (!(matcher.operator().hasPattern() ? matchesPattern(matcher, value) : matcher.matches(value))) {
                return false;
            }
        }
        return true;
    }

    private boolean matchesPattern(LabelMatcher matcher, String value) {
        work.spendExcused(EntryWorkMeter.Kind.RULES, 1, 0);
        Map<String, Boolean> results = known.computeIfAbsent(matcher, any -> new HashMap<>());
        Boolean before = results.get(value);
        if (before != null) {
            return before;
        }
        work.spendExcused(
                EntryWorkMeter.Kind.RULES,
                PATTERN_STEPS + matcher.programSize() * (value.length() + 1L) / INSTRUCTIONS_PER_STEP,
                0);
        boolean matches = matcher.matches(value);
        if (remembered < Selection.REMEMBERED_MAX) {
            results.put(value, matches);
            remembered++;
        }
        return matches;
    }
}
