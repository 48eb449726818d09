package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorIndex;
import dev.quorumgate.state.select.SelectorMatcher;
import java.util.HashMap;
import java.util.Map;

/**
 * Matches selectors while one log entry is applied, and meters the work. Pattern results are cached, because many
 * groups share label values. The cache starts empty for each entry, so all nodes count the same work. Not thread-safe.
 */
public final class MeteredSelectorMatcher implements SelectorMatcher {
    /** The number of pattern instructions per input character that cost one {@link EntryWorkLimiter} work unit. */
    private static final long INSTRUCTIONS_PER_UNIT = 8;

    private static final long LABEL_BYTES = 8;
    private static final long PATTERN_UNITS = 2;

    private final EntryWorkLimiter work;
    private final Map<LabelMatcher, Map<String, Boolean>> matchCache = new HashMap<>();
    private final boolean usesIndex;
    private int cacheSize;

    /**
     * Creates a matcher.
     *
     * @param usesIndex false to test, and so to count, every selector of a list
     */
    public MeteredSelectorMatcher(EntryWorkLimiter work, boolean usesIndex) {
        this.work = work;
        this.usesIndex = usesIndex;
    }

    @Override
    public int[] findCandidates(SelectorIndex index, GroupingKey key) {
        return usesIndex ? index.findCandidates(key.labels()) : index.all();
    }

    @Override
    public boolean matches(GroupSelector selector, GroupingKey key) {
        work.spendExempt(EntryWorkLimiter.Kind.RULES, 0, LABEL_BYTES);
        for (LabelMatcher matcher : selector.matchersByCost()) {
            String value = matcher.findLabelValue(key);
            work.spendExempt(
                    EntryWorkLimiter.Kind.RULES, 0, LABEL_BYTES * key.labels().size() + value.length() / 4);
            if (!(matcher.operator().hasPattern() ? matchesPattern(matcher, value) : matcher.matches(value))) {
                return false;
            }
        }
        return true;
    }

    private boolean matchesPattern(LabelMatcher matcher, String value) {
        work.spendExempt(EntryWorkLimiter.Kind.RULES, 1, 0);
        Map<String, Boolean> results = matchCache.computeIfAbsent(matcher, unused -> new HashMap<>());
        Boolean cached = results.get(value);
        if (cached != null) {
            return cached;
        }
        work.spendExempt(
                EntryWorkLimiter.Kind.RULES,
                PATTERN_UNITS + matcher.programSize() * (value.length() + 1L) / INSTRUCTIONS_PER_UNIT,
                0);
        boolean matches = matcher.matches(value);
        if (cacheSize < Selection.CACHE_SIZE_MAX) {
            results.put(value, matches);
            cacheSize++;
        }
        return matches;
    }
}
