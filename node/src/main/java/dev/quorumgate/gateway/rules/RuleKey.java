package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.ScheduleSpec;
import dev.quorumgate.state.rules.StoreLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The settings that a rule can define in the rules document. A group takes each setting from the first matching rule
 * that defines it, and so each of its alert labels. Limits are not listed here, because the limits of all matching
 * rules apply.
 */
public enum RuleKey {
    EXPIRE_AFTER(Rule::expireAfter),
    KEEP_PUSH_TIME(Rule::keepPushTime),
    SERIES_EXPIRY(Rule::seriesExpiry),
    TIMING(Rule::schedule),
    GRACE(Rule::grace),
    EACH_GROUP(Rule::eachGroup),
    FAILED_WHEN(Rule::failedWhen),
    AGGREGATION(Rule::aggregation),
    RESOURCE_LABELS(Rule::resourceLabels),
    LEVELS(Rule::levels),
    MAX_DURATION(Rule::maxDuration),
    FAIL_AFTER(Rule::failAfter),
    LAST_SUCCESS(Rule::lastSuccess),
    LABELS(Rule::labels),
    RUN_LABELS(Rule::runLabels);

    @SuppressWarnings("ImmutableEnumChecker") // the accessor is stateless
    private final Function<Rule, Optional<?>> accessor;

    RuleKey(Function<Rule, Optional<?>> accessor) {
        this.accessor = accessor;
    }

    boolean isSetIn(Rule rule) {
        return accessor.apply(rule).isPresent();
    }

    /** Returns the names of the settings that this key stands for in a rule. */
    List<String> settingsIn(Rule rule) {
        return this == LABELS
                ? rule.labels().orElse(List.of()).stream()
                        .map(RuleKey::settingOf)
                        .toList()
                : isSetIn(rule) ? List.of(name()) : List.of();
    }

    /** Returns the value of each of a rule's settings and limits, by its name in messages. */
    static Map<String, Object> valuesOf(Rule rule) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (RuleKey key : values()) {
            if (key == LABELS) {
                rule.labels().orElse(List.of()).forEach(label -> values.put(settingOf(label), label.value()));
            } else {
                key.accessor
                        .apply(rule)
                        .ifPresent(value -> values.put(key == TIMING ? "schedule" : key.yamlKeyIn(rule), value));
            }
        }
        // Limits add up instead of overriding each other, so each one is a setting of its own.
        describe(rule, any -> false).forEach(limit -> values.put(limit, rule.selector()));
        return values;
    }

    private static String settingOf(Label label) {
        return "label " + label.name();
    }

    /**
     * Formats a rule's limits and the {@linkplain #settingsIn settings} that pass the filter, as {@code key: value}
     * lines.
     */
    public static List<String> describe(Rule rule, Predicate<String> filter) {
        List<String> lines = new ArrayList<>();
        for (RuleKey key : values()) {
            List<String> shown = key.settingsIn(rule).stream().filter(filter).toList();
            if (!shown.isEmpty()) {
                lines.addAll(key.describe(rule, shown));
            }
        }
        if (rule.limits().groups() != StoreLimits.NONE) {
            lines.add("max_groups: " + rule.limits().groups());
        }
        if (rule.limits().series() != StoreLimits.NONE) {
            lines.add("max_series: " + rule.limits().series());
        }
        return lines;
    }

    /** Formats the settings that a job sent with its pings, as {@code key: value} lines. */
    public static List<String> describe(JobSettings settings) {
        List<String> lines = new ArrayList<>(
                settings.schedule().map(schedule -> describe(schedule)).orElse(List.of()));
        settings.grace().ifPresent(time -> lines.add("grace: " + Quantities.formatShortDuration(time)));
        settings.maxDuration().ifPresent(time -> lines.add("max_duration: " + Quantities.formatShortDuration(time)));
        settings.failAfter().ifPresent(count -> lines.add("fail_after: " + count));
        settings.runLabels().ifPresent(names -> lines.add("run_labels: " + names));
        return lines;
    }

    /**
     * Returns the YAML key under which the rule defines this setting, such as {@code schedule} or
     * {@code expected_every}.
     */
    String yamlKeyIn(Rule rule) {
        return describe(rule, List.of()).get(0).split(":", 2)[0];
    }

    private List<String> describe(Rule rule, List<String> settings) {
        return switch (this) {
            case EXPIRE_AFTER ->
                List.of("expire_after: "
                        + formatDurationOrNever(rule.expireAfter().orElseThrow()));
            case KEEP_PUSH_TIME ->
                List.of("keep_push_time: "
                        + Quantities.formatShortDuration(rule.keepPushTime().orElseThrow()));
            case SERIES_EXPIRY ->
                List.of("expire_series_after: "
                        + formatDurationOrNever(rule.seriesExpiry().orElseThrow()));
            case TIMING ->
                describe(rule.schedule().orElseThrow()).stream()
                        .filter(line -> !line.equals("timezone: UTC")) // the default
                        .toList();
            case GRACE ->
                List.of("grace: " + Quantities.formatShortDuration(rule.grace().orElseThrow()));
            case EACH_GROUP -> List.of("each_group: " + rule.eachGroup().orElseThrow());
            case FAILED_WHEN ->
                List.of("failed_when: "
                        + rule.failedWhen().orElseThrow().stream()
                                .map(FailureCondition::text)
                                .toList());
            case RESOURCE_LABELS ->
                List.of("resource_labels: " + rule.resourceLabels().orElseThrow());
            case MAX_DURATION ->
                List.of("max_duration: "
                        + Quantities.formatShortDuration(rule.maxDuration().orElseThrow()));
            case FAIL_AFTER -> List.of("fail_after: " + rule.failAfter().orElseThrow());
            case LAST_SUCCESS -> List.of("last_success: " + rule.lastSuccess().orElseThrow());
            case LABELS ->
                List.of("labels: "
                        + Label.format(rule.labels().orElseThrow().stream()
                                .filter(label -> settings.contains(settingOf(label)))
                                .toList()));
            case RUN_LABELS -> List.of("run_labels: " + rule.runLabels().orElseThrow());
            case LEVELS -> List.of("levels: " + rule.levels().orElseThrow());
            case AGGREGATION -> describe(rule.aggregation().orElseThrow());
        };
    }

    private static List<String> describe(ScheduleSpec schedule) {
        return schedule.hasCron()
                ? List.of("schedule: " + schedule.cron(), "timezone: " + schedule.zone())
                : List.of("expected_every: " + formatDurationOrNever(schedule.interval()));
    }

    private static List<String> describe(Aggregation aggregation) {
        List<String> lines = new ArrayList<>(List.of("aggregate: " + aggregation.isEnabled()));
        if (!aggregation.gauges().isEmpty()) {
            lines.add(aggregation.gauges().entrySet().stream()
                    .map(gauge ->
                            gauge.getKey() + ": " + gauge.getValue().name().toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining(", ", "gauges: {", "}")));
        }
        if (!aggregation.droppedLabels().isEmpty()) {
            lines.add("drop_labels: " + aggregation.droppedLabels());
        }
        return lines;
    }

    private static String formatDurationOrNever(Duration duration) {
        return duration.isZero() ? "never" : Quantities.formatShortDuration(duration);
    }
}
