package dev.quorumgate.gateway.checks;

import com.google.common.collect.Iterables;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.parse.otlp.OtlpNames;
import dev.quorumgate.state.rules.Rules;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds the labels that are used to route and silence a group's alerts, from the grouping labels and the matching
 * rules' {@code labels}.
 */
public final class AlertLabels {
    /**
     * Label names that the scrape or the alert itself sets. A grouping label with a reserved name gets the prefix
     * {@code pushed_}.
     */
    public static final List<String> RESERVED_NAMES =
            List.of("job", "instance", "pod", "node", "cause", "reason", "problem_id", "alertname", "alertstate");

    public static final int LENGTH_MAX = 200;

    /** The grouping label by which the manual routes alerts. */
    public static final String TEAM = "team";

    /** The label that people see instead of the job's name. */
    public static final String DISPLAY_NAME = "display_name";

    public static final String PREFIX = "pushed_";
    private static final int GROUPING_LABELS_MAX = 20;

    private AlertLabels() {}

    /** Returns the value that a rule or else the grouping key gives to a label, or an empty string. */
    public static String valueOf(String name, GroupingKey group, Rules rules) {
        for (Label label : Iterables.concat(rules.labelsOf(group), group.labels())) {
            if (label.name().equals(name)) {
                return Utf16.truncate(label.value(), LENGTH_MAX);
            }
        }
        return "";
    }

    /** Returns whether a rule may set an alert label with the given name. */
    public static boolean isAllowedName(String name) {
        return NameRules.LEGACY.isValidLabelName(name)
                && name.length() <= LENGTH_MAX
                && !name.startsWith("__")
                && !name.startsWith(PREFIX)
                && !RESERVED_NAMES.contains(name);
    }

    /**
     * Returns the alert labels for a group. The rule's labels override the grouping labels.
     *
     * @param groupingLabels the grouping labels to include in the alert
     * @param isLearned true if the alert is based on a learned interval, which may be wrong
     * @param isInfo true if the alert is informational and sends no notification, unless a rule sets its severity
     */
    public static SortedMap<String, String> of(
            List<Label> groupingLabels, GroupingKey group, Rules rules, boolean isLearned, boolean isInfo) {
        SortedMap<String, String> labels = new TreeMap<>();
        labels.put(PREFIX + GroupingKey.JOB, group.job());
        groupingLabels.stream()
                .filter(label -> !label.value().isEmpty() && label.name().length() <= LENGTH_MAX)
                .limit(GROUPING_LABELS_MAX)
                .forEach(label -> {
                    String name = OtlpNames.toLabelName(label.name());
                    labels.putIfAbsent(
                            isAllowedName(name) ? name : PREFIX + name, Utf16.truncate(label.value(), LENGTH_MAX));
                });
        if (isLearned) {
            labels.put("schedule_origin", "learned");
        }
        if (isInfo) {
            labels.put("severity", "info");
        }
        rules.labelsOf(group).forEach(label -> labels.put(label.name(), label.value()));
        labels.values().removeIf(String::isEmpty);
        return labels;
    }
}
