package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.parse.otlp.OtlpNames;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.SelectorMatcher;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds the labels that are used to route and silence a group's alerts, from the grouping labels and the matching
 * rule's {@code labels}.
 */
public final class AlertLabels {
    /**
     * Label names that the scrape or the alert itself sets. A grouping label with a reserved name gets the prefix
     * {@code pushed_}.
     */
    public static final List<String> TAKEN =
            List.of("job", "instance", "pod", "node", "cause", "reason", "problem_id", "alertname");

    public static final int LENGTH_MAX = 200;

    private static final String PREFIX = "pushed_";
    private static final int OF_GROUP_MAX = 20;

    private AlertLabels() {}

    /** Returns whether a rule may set an alert label with the given name. */
    public static boolean isFree(String name) {
        return NameRules.LEGACY.allowsLabel(name)
                && name.length() <= LENGTH_MAX
                && !name.startsWith("__")
                && !name.startsWith(PREFIX)
                && !TAKEN.contains(name);
    }

    /**
     * Returns the alert labels for a group. The rule's labels override the grouping labels.
     *
     * @param subject the grouping labels to include in the alert
     * @param isLearned true if the alert is based on a learned interval, which may be wrong
     */
    static SortedMap<String, String> of(List<Label> subject, GroupingKey group, Rules rules, boolean isLearned) {
        SortedMap<String, String> labels = new TreeMap<>();
        labels.put(PREFIX + GroupingKey.JOB, group.job());
        subject.stream()
                .filter(label -> !label.value().isEmpty() && label.name().length() <= LENGTH_MAX)
                .limit(OF_GROUP_MAX)
                .forEach(label -> {
                    String name = OtlpNames.label(label.name());
                    labels.putIfAbsent(isFree(name) ? name : PREFIX + name, Utf16.cut(label.value(), LENGTH_MAX));
                });
        if (isLearned) {
            labels.put("schedule_origin", "learned");
            labels.put("severity", "info");
        }
        rules.first(group, Rule::labels, SelectorMatcher.DIRECT)
                .orElse(List.of())
                .forEach(label -> labels.put(label.name(), label.value()));
        // A severity in the same rule as a schedule applies only to that schedule, which another group has satisfied.
        if (isLearned && rules.positionOf(group, Rule::timing) == rules.positionOf(group, Rule::labels)) {
            labels.put("severity", "info");
        }
        labels.values().removeIf(String::isEmpty);
        return labels;
    }
}
