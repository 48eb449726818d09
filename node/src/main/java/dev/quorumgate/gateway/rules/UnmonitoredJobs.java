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
    private static final int LISTED_JOBS_MAX = 20;

    private UnmonitoredJobs() {}

    /** Returns a warning for each monitoring setting that would be lost, listing the affected jobs. */
    public static List<String> findWarnings(Rules newRules, StateView view) {
        Rules oldRules = view.rules().document();
        List<GroupingKey> keys = new ArrayList<>();
        view.byKey().forEachEntry((key, group) -> keys.add(key));
        for (Rule rule : oldRules.list()) {
            rule.selector()
                    .namedJobs()
                    .forEach(job -> keys.add(rule.selector().narrowToJob(job).commonKey()));
        }
        Map<String, SortedSet<String>> jobsByLostSetting = new TreeMap<>();
        for (GroupingKey key : keys) {
            List<String> lostSettings = listMonitoringSettings(oldRules, key);
            if (!lostSettings.isEmpty()) {
                lostSettings.removeAll(listMonitoringSettings(newRules, key));
                lostSettings.forEach(setting -> jobsByLostSetting
                        .computeIfAbsent(setting, any -> new TreeSet<>())
                        .add(key.job()));
            }
        }
        return jobsByLostSetting.entrySet().stream()
                .map(entry -> "these jobs lose " + entry.getKey() + ": "
                        + entry.getValue().stream()
                                .limit(LISTED_JOBS_MAX)
                                .map(job -> GoQuote.quote(Utf16.truncate(job, 100)))
                                .collect(Collectors.joining(", "))
                        + (entry.getValue().size() > LISTED_JOBS_MAX
                                ? " and " + (entry.getValue().size() - LISTED_JOBS_MAX) + " more"
                                : ""))
                .toList();
    }

    private static List<String> listMonitoringSettings(Rules rules, GroupingKey key) {
        List<String> settings = new ArrayList<>();
        rules.findSetting(key, Rule::schedule, SelectorMatcher.DIRECT)
                .filter(schedule -> !schedule.isNever())
                .ifPresent(any -> settings.add("the schedule of their rule"));
        rules.failureConditionsOf(key, SelectorMatcher.DIRECT)
                .forEach(condition -> settings.add("the condition '" + condition.text() + "'"));
        rules.findSetting(key, Rule::lastSuccess, SelectorMatcher.DIRECT)
                .ifPresent(any -> settings.add("their last_success"));
        return settings;
    }
}
