package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.yaml.YamlMapping;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.ScheduleSpec;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Parses one rule or one access entry, and records its errors in the mapping. */
final class EntryParser {
    private static final int LIST_LENGTH_MAX = 20;
    private static final String MATCH = "match";
    private static final String EXPIRE_AFTER = "expire_after";
    private static final String KEEP_PUSH_TIME = "keep_push_time";
    private static final String EXPIRE_SERIES_AFTER = "expire_series_after";
    private static final String EXPECTED_EVERY = "expected_every";
    private static final String SCHEDULE = "schedule";
    private static final String TIMEZONE = "timezone";
    private static final String GRACE = "grace";
    private static final String EACH_GROUP = "each_group";
    private static final String FAILED_WHEN = "failed_when";
    private static final String MAX_GROUPS = "max_groups";
    private static final String MAX_SERIES = "max_series";
    private static final String AGGREGATE = "aggregate";
    private static final String GAUGES = "gauges";
    private static final String DROP_LABELS = "drop_labels";
    private static final String RESOURCE_LABELS = "resource_labels";
    private static final String LEVELS = "levels";
    private static final String MAX_DURATION = "max_duration";
    private static final String FAIL_AFTER = "fail_after";
    private static final String LAST_SUCCESS = "last_success";
    private static final String LABELS = "labels";
    private static final String RUN_LABELS = "run_labels";
    private static final String USER = "user";
    private static final String MAY = "may";

    private static final List<String> RULE_KEYS = List.of(
            MATCH,
            EXPIRE_AFTER,
            KEEP_PUSH_TIME,
            EXPIRE_SERIES_AFTER,
            EXPECTED_EVERY,
            SCHEDULE,
            TIMEZONE,
            GRACE,
            EACH_GROUP,
            FAILED_WHEN,
            MAX_GROUPS,
            MAX_SERIES,
            AGGREGATE,
            GAUGES,
            DROP_LABELS,
            RESOURCE_LABELS,
            LEVELS,
            MAX_DURATION,
            FAIL_AFTER,
            LAST_SUCCESS,
            LABELS,
            RUN_LABELS);

    private EntryParser() {}

    static Rule parseRule(YamlMapping entry) {
        if (entry.validateKeys(RULE_KEYS)) {
            if (!entry.hasKey(MATCH)) {
                entry.reject(MATCH, "this key is required; '{}' matches all groups");
            } else if (RULE_KEYS.stream().filter(entry::hasKey).count() == 1) {
                entry.reject(MATCH, "the rule sets nothing; add one of " + RULE_KEYS.subList(1, RULE_KEYS.size()));
            }
        }
        return new Rule(
                parseSelector(entry),
                entry.readScalar(EXPIRE_AFTER).flatMap(RuleValueParser::parseDurationOrNever),
                entry.readScalar(KEEP_PUSH_TIME).flatMap(RuleValueParser::parseDurationOrZero),
                entry.readScalar(EXPIRE_SERIES_AFTER).flatMap(RuleValueParser::parseDurationOrNever),
                parseSchedule(entry),
                entry.readScalar(GRACE).flatMap(RuleValueParser::parsePositiveDuration),
                parseEachGroup(entry),
                parseList(entry, FAILED_WHEN, "comparisons", RuleValueParser::parseCondition),
                new StoreLimits(parseLimit(entry, MAX_GROUPS), parseLimit(entry, MAX_SERIES)),
                parseAggregation(entry),
                parseResourceLabels(entry),
                parseList(entry, LEVELS, "metrics", RuleValueParser::parseMetricPattern),
                entry.readScalar(MAX_DURATION).flatMap(RuleValueParser::parsePositiveDuration),
                entry.readScalar(FAIL_AFTER)
                        .flatMap(text ->
                                text.parse(RuleValueParser::parseFailureCount, RuleValueParser.EXPECTED_FAILURE_COUNT)),
                entry.readScalar(LAST_SUCCESS).flatMap(RuleValueParser::parseMetricName),
                parseAlertLabels(entry),
                parseList(
                                entry,
                                RUN_LABELS,
                                "labels",
                                text -> text.parse(RuleValueParser::parseRunLabel, RuleValueParser.EXPECTED_RUN_LABEL))
                        .map(names -> names.stream().distinct().sorted().toList()));
    }

    private static GroupSelector parseSelector(YamlMapping entry) {
        if (entry.hasMapping(MATCH)) {
            entry.reject(MATCH, "put the matchers in single quotes: '{job=\"backup\"}'");
            return GroupSelector.ALL;
        }
        return entry.readScalar(MATCH).flatMap(RuleValueParser::parseSelector).orElse(GroupSelector.ALL);
    }

    private static Optional<Boolean> parseEachGroup(YamlMapping entry) {
        if (!entry.readBoolean(EACH_GROUP, true)) {
            entry.reject(
                    EACH_GROUP,
                    "false is not supported, because each check must meet its schedule; remove the key, or merge groups that do the same work, as with run_labels: [instance]");
        }
        return entry.hasKey(EACH_GROUP) ? Optional.of(true) : Optional.empty();
    }

    private static Optional<ScheduleSpec> parseSchedule(YamlMapping entry) {
        if (entry.hasKey(SCHEDULE) && entry.hasKey(EXPECTED_EVERY)) {
            entry.reject(SCHEDULE, "a rule takes either schedule or expected_every");
        }
        if (entry.hasKey(TIMEZONE) && !entry.hasKey(SCHEDULE)) {
            entry.reject(TIMEZONE, "this key needs schedule in the same rule");
        }
        if (entry.hasList(SCHEDULE) && entry.readScalarList(SCHEDULE).isEmpty()) {
            entry.reject(SCHEDULE, "expected at least one line");
        }
        Optional<String> zone = entry.readScalar(TIMEZONE).flatMap(RuleValueParser::parseZone);
        return Optional.of(readScalarOrList(entry, SCHEDULE))
                .filter(lines -> !lines.isEmpty())
                .flatMap(lines -> RuleValueParser.parseCron(lines, zone))
                .or(() -> entry.readScalar(EXPECTED_EVERY)
                        .flatMap(RuleValueParser::parseDurationOrNever)
                        .map(ScheduleSpec::ofInterval));
    }

    private static <T> Optional<List<T>> parseList(
            YamlMapping entry, String key, String itemNoun, Function<YamlMapping.Scalar, Optional<T>> parser) {
        List<YamlMapping.Scalar> values = readScalarOrList(entry, key);
        if (values.size() > LIST_LENGTH_MAX) {
            entry.reject(key, "expected at most " + LIST_LENGTH_MAX + " " + itemNoun + ", got " + values.size());
        }
        return Optional.of(values.stream()
                        .limit(LIST_LENGTH_MAX)
                        .flatMap(text -> parser.apply(text).stream())
                        .toList())
                .filter(any -> entry.hasKey(key));
    }

    private static Optional<List<Label>> parseAlertLabels(YamlMapping entry) {
        return entry.readMapping(LABELS).map(section -> {
            List<Label> labels = new ArrayList<>();
            new TreeMap<>(section.readScalarMap())
                    .forEach((name, text) ->
                            RuleValueParser.parseAlertLabel(name, text).ifPresent(labels::add));
            if (labels.size() > LIST_LENGTH_MAX) {
                entry.reject(LABELS, "expected at most " + LIST_LENGTH_MAX + " labels, got " + labels.size());
            }
            return List.copyOf(labels);
        });
    }

    private static long parseLimit(YamlMapping entry, String key) {
        return entry.readScalar(key).flatMap(RuleValueParser::parseCount).orElse(StoreLimits.NONE);
    }

    private static Optional<Aggregation> parseAggregation(YamlMapping entry) {
        boolean isEnabled = entry.readBoolean(AGGREGATE, false);
        for (String key : List.of(GAUGES, DROP_LABELS)) {
            if (entry.hasKey(key) && !isEnabled) {
                entry.reject(key, "this key needs 'aggregate: true' in the same rule");
            }
        }
        Map<String, YamlMapping.Scalar> rawModes = entry.hasMapping(GAUGES)
                ? entry.readMapping(GAUGES).orElseThrow().readScalarMap()
                : entry.readScalar(GAUGES)
                        .map(mode -> Map.of(Aggregation.OTHER_GAUGES, mode))
                        .orElse(Map.of());
        Map<String, GaugeMode> gauges = new TreeMap<>();
        rawModes.forEach((name, text) ->
                RuleValueParser.parseEnum(text, GaugeMode.class).ifPresent(mode -> gauges.put(name, mode)));
        Set<String> droppedLabels = readScalarOrList(entry, DROP_LABELS).stream()
                .flatMap(text -> RuleValueParser.parseDroppedLabel(text).stream())
                .collect(Collectors.toSet());
        return entry.hasKey(AGGREGATE)
                ? Optional.of(new Aggregation(isEnabled, gauges, droppedLabels))
                : Optional.empty();
    }

    private static Optional<List<String>> parseResourceLabels(YamlMapping entry) {
        return parseList(entry, RESOURCE_LABELS, "attributes", RuleValueParser::parseResourceLabel)
                .map(names -> names.stream().distinct().sorted().toList());
    }

    private static List<YamlMapping.Scalar> readScalarOrList(YamlMapping entry, String key) {
        return entry.hasList(key)
                ? entry.readScalarList(key)
                : entry.readScalar(key).stream().toList();
    }

    static Grant parseGrant(YamlMapping entry) {
        List<YamlMapping.Scalar> permissions = readScalarOrList(entry, MAY);
        if (entry.hasKey(MATCH) && RULE_KEYS.stream().filter(entry::hasKey).count() > 1 && !entry.hasKey(USER)) {
            entry.reject(MATCH, "this rule is under 'access:'; move it to the 'rules:' list");
        } else if (entry.validateKeys(List.of(USER, MATCH, MAY))) {
            if (!entry.hasKey(USER)) {
                entry.reject(
                        USER,
                        "this key is required; '*' stands for all users, and " + Grant.ANONYMOUS
                                + " for clients without credentials");
            }
            if (permissions.isEmpty()) {
                entry.reject(MAY, "expected at least one of " + RuleValueParser.lowerCaseEnumNames(Permission.class));
            }
        }
        return new Grant(
                entry.readScalar(USER).map(YamlMapping.Scalar::value).orElse(""),
                parseSelector(entry),
                permissions.stream()
                        .flatMap(text -> RuleValueParser.parseEnum(text, Permission.class).stream())
                        .distinct()
                        .toList());
    }
}
