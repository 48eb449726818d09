package dev.quorumgate.metrics.sum;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The aggregation settings of a rule, which determine how pushes to a group are combined into totals.
 *
 * @param isEnabled true if pushes are aggregated, false if each push replaces the stored values
 * @param gauges the gauge modes, keyed by metric name or by a pattern in which {@code *} matches any string
 * @param droppedLabels the names of the labels that are removed before aggregation
 */
public record Aggregation(boolean isEnabled, Map<String, GaugeMode> gauges, Set<String> droppedLabels) {
    public static final String OTHER_GAUGES = "*";

    /** The settings for OTLP exports that match no aggregation rule. */
    public static final Aggregation DEFAULT = new Aggregation(true, Map.of(), Set.of());

    public Aggregation {
        gauges = Collections.unmodifiableMap(new TreeMap<>(gauges));
        droppedLabels = Collections.unmodifiableSet(new TreeSet<>(droppedLabels));
    }

    /**
     * Returns the {@link #gauges} key that applies to a metric: its exact name, or else the longest matching pattern.
     * Ignores the {@link #OTHER_GAUGES} fallback.
     */
    public Optional<String> findGaugeKey(String name) {
        if (gauges.containsKey(name)) {
            return Optional.of(name);
        }
        String longestPattern = "";
        for (String key : gauges.keySet()) {
            if (isPattern(key) && key.length() > longestPattern.length() && matchesPattern(key, name)) {
                longestPattern = key;
            }
        }
        return longestPattern.isEmpty() ? Optional.empty() : Optional.of(longestPattern);
    }

    /** Returns whether the rule chooses the mode of a gauge, instead of leaving the default. */
    public boolean hasGaugeMode(String name) {
        return gauges.containsKey(OTHER_GAUGES) || findGaugeKey(name).isPresent();
    }

    /** Returns whether a key of {@link #gauges} is a pattern other than {@link #OTHER_GAUGES}. */
    public static boolean isPattern(String key) {
        return key.length() > 1 && key.indexOf('*') >= 0;
    }

    /** Returns whether a metric name matches a pattern in which {@code *} matches any string. */
    public static boolean matchesPattern(String pattern, String name) {
        String[] literals = pattern.split("\\*", -1);
        String suffix = literals[literals.length - 1];
        int offset = name.startsWith(literals[0]) ? literals[0].length() : -1;
        for (int i = 1; i < literals.length - 1 && offset >= 0; i++) {
            int found = name.indexOf(literals[i], offset);
            offset = found < 0 ? -1 : found + literals[i].length();
        }
        return offset >= 0 && name.endsWith(suffix) && name.length() - suffix.length() >= offset;
    }

    public boolean sumsGauges() {
        return gauges.values().stream().anyMatch(GaugeMode::isSum);
    }

    /** Returns whether any of the gauge modes needs to know which OTLP process exported a value. */
    public boolean needsProcessTracking() {
        return sumsGauges() || gauges.containsValue(GaugeMode.LAST_RUN);
    }

    GaugeMode gaugeModeOf(Optional<String> gaugeKey) {
        return gauges.getOrDefault(gaugeKey.orElse(OTHER_GAUGES), GaugeMode.LAST);
    }

    /** Returns the key of the group that stores the totals: the pushed key without its empty and dropped labels. */
    public GroupingKey keyOfTotals(GroupingKey pushed) {
        List<Label> kept =
                pushed.labels().stream().filter(this::shouldKeepLabel).toList();
        return kept.size() == pushed.labels().size() ? pushed : GroupingKey.of(kept);
    }

    /**
     * Returns the labels of the total that a pushed series is added to. Removes dropped labels, and also empty labels,
     * which Prometheus treats as absent. The {@code instance} label is left empty instead of being removed.
     */
    public List<Label> labelsOfTotal(List<Label> pushed) {
        List<Label> kept = new ArrayList<>(pushed.size());
        for (Label label : pushed) {
            if (shouldKeepLabel(label)) {
                kept.add(label);
            } else if (label.name().equals(GroupingKey.NO_INSTANCE.name())) {
                kept.add(GroupingKey.NO_INSTANCE);
            }
        }
        return kept;
    }

    private boolean shouldKeepLabel(Label label) {
        return !label.value().isEmpty() && !droppedLabels.contains(label.name());
    }

    /** Returns a copy of these settings that drops no labels. */
    public Aggregation withNoDroppedLabels() {
        return new Aggregation(isEnabled, gauges, Set.of());
    }

    /**
     * Returns whether the cursor's current metric has an empty label other than {@code instance}. Advances the cursor
     * through the labels.
     */
    public static boolean hasEmptyLabel(MetricCursor metric) {
        while (metric.nextLabel()) {
            int nameLength = metric.labelNameEnd() - metric.labelNameStart();
            if (metric.labelValueStart() == metric.labelValueEnd()
                    && !GroupingKey.NO_INSTANCE
                            .name()
                            .equals(new String(
                                    metric.bytes(), metric.labelNameStart(), nameLength, StandardCharsets.UTF_8))) {
                return true;
            }
        }
        return false;
    }
}
