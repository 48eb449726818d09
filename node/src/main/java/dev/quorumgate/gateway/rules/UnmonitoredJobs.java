package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the jobs that would lose monitoring settings under new rules, as when one team applies a file that lacks
 * another team's rules.
 */
public final class UnmonitoredJobs {
    private static final int NAMED_MAX = 20;

    private UnmonitoredJobs() {}

    /** Returns a warning for each monitoring setting that would be lost, listing the affected jobs. */
    public static List<String> of(Rules next, StateView view) {
        Rules before = view.rules().document();
        List<GroupingKey> keys = new ArrayList<>();
        view.byKey().forEachEntry((key, group) -> keys.add(key));
        before.list().stream()
                .map(Rule::selector)
                .filter(selector -> selector.onlyJob().isPresent())
                .forEach(selector -> keys.add(selector.commonKey()));
        Map<String, SortedSet<String>> jobs = new TreeMap<>();
        for (GroupingKey key : keys) {
            List<String> had = watched(before, key);
            if (!had.isEmpty()) {
                had.removeAll(watched(next, key));
                had.forEach(setting ->
                        jobs.computeIfAbsent(setting, any -> new TreeSet<>()).add(key.job()));
            }
        }
        return jobs.entrySet().stream()
                .map(lost -> "these jobs lose " + lost.getKey() + ": "
                        + lost.getValue().stream()
                                .limit(NAMED_MAX)
                                .map(job -> GoQuote.quote(Utf16.cut(job, 100)))
                                .collect(Collectors.joining(", "))
                        + (lost.getValue().size() > NAMED_MAX
                                ? " and " + (lost.getValue().size() - NAMED_MAX) + " more"
                                : ""))
                .toList();
    }

    private static List<String> watched(Rules rules, GroupingKey key) {
        List<String> settings = new ArrayList<>();
        rules.first(key, Rule::timing, SelectorMatcher.DIRECT)
                .filter(timing -> !timing.isNever())
                .ifPresent(any -> settings.add("the schedule of their rule"));
        rules.conditionsOf(key, SelectorMatcher.DIRECT)
                .forEach(condition -> settings.add("the condition '" + condition.text() + "'"));
        rules.first(key, Rule::lastSuccess, SelectorMatcher.DIRECT)
                .ifPresent(any -> settings.add("their last_success"));
        return settings;
    }
}
