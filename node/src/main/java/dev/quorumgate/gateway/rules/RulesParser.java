package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.yaml.SourcePosition;
import dev.quorumgate.common.yaml.YamlFile;
import dev.quorumgate.common.yaml.YamlMapping;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.ScheduleSpec;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.PatternExpansion;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses and validates the YAML rules document, which {@code docs/reference/rules.md} describes. */
public final class RulesParser {
    private static final int BYTES_MAX = 64 << 10;
    private static final int ENTRIES_MAX = 200;
    private static final int REGEX_PROGRAM_SIZE_MAX = 5000;

    /** Limits the patterns of all selectors and conditions to about 5 MB. See {@link #estimateSize}. */
    private static final int PATTERNS_SIZE_MAX = 100_000;

    private static final int UNICODE_CLASS_SIZE = 100;
    private static final int LIST_LENGTH_MAX = 20;
    private static final int ERRORS_MAX = 50;

    private static final String RULES = "rules";
    private static final String ACCESS = "access";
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

    /**
     * The lower bound for the default {@code keep_push_time}. Alerts on stale pushes need time to fire and to be
     * noticed.
     */
    static final Duration KEEP_PUSH_TIME_DEFAULT_MIN = Duration.ofDays(1);

    private final ValidationErrors<SourcePosition> errors = new ValidationErrors<>();
    private long patternsSize;

    private RulesParser() {}

    /** Converts line endings to LF, so that the rules text does not depend on the editor. */
    public static String normalizeLineEndings(String text) {
        return text.replaceAll("\r\n?", "\n");
    }

    public static Rules parse(String text) throws InvalidRulesException {
        if (text.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
            throw new InvalidRulesException("1:1: the rules have more than " + BYTES_MAX + " bytes");
        }
        RulesParser parser = new RulesParser();
        ValidationErrors<SourcePosition> errors = parser.errors;
        Optional<Rules> rules = YamlFile.parseRoot(text, SourcePosition.UNNAMED, RULES, errors)
                .map(root -> parser.parseDocument(text, root));
        if (!errors.isEmpty()) {
            throw new InvalidRulesException(errors.errors().stream()
                    .distinct()
                    .limit(ERRORS_MAX)
                    .map(line -> line.replace("\n", "\\n"))
                    .collect(Collectors.joining("\n")));
        }
        return rules.orElseThrow(
                () -> new InvalidRulesException("1:1: the file is empty; to remove all rules, write 'rules: []'"));
    }

    private Rules parseDocument(String text, YamlMapping root) {
        root.validateKeys(List.of(RULES, ACCESS));
        Rules rules = new Rules(
                text,
                parseEntries(root, RULES, RulesParser::parseRule, RulesParser::listSelectors),
                parseEntries(root, ACCESS, RulesParser::parseGrant, grant -> Stream.of(grant.selector())));
        if (root.hasList(ACCESS) && root.readMappings(ACCESS).isEmpty()) {
            root.reject(ACCESS, "expected at least one user; to allow everything, remove the section and pass --yes");
        }
        if (rules.programSize() > REGEX_PROGRAM_SIZE_MAX || patternsSize > PATTERNS_SIZE_MAX) {
            root.reject(RULES, "the regular expressions are too large in total; use fewer or simpler ones");
        }
        return rules;
    }

    /** Parses a list of rules or grants. Stops early in an invalid document, to compile no further patterns. */
    private <T> List<T> parseEntries(
            YamlMapping root,
            String key,
            Function<YamlMapping, T> parser,
            Function<T, Stream<GroupSelector>> selectorsOf) {
        List<YamlMapping> entries = root.readMappings(key);
        if (entries.size() > ENTRIES_MAX) {
            root.reject(
                    key,
                    "expected at most " + ENTRIES_MAX + " entries, got " + entries.size()
                            + (key.equals(RULES) ? "; jobs can also send their schedules in their pings" : ""));
            return List.of();
        }
        List<T> parsed = new ArrayList<>();
        for (YamlMapping entry : entries) {
            if (patternsSize > PATTERNS_SIZE_MAX || errors.errors().size() >= ERRORS_MAX) {
                break;
            }
            T value = parser.apply(entry);
            parsed.add(value);
            patternsSize += selectorsOf
                    .apply(value)
                    .flatMap(selector -> selector.matchers().stream())
                    .mapToLong(RulesParser::estimateSize)
                    .sum();
        }
        return parsed;
    }

    private static Stream<GroupSelector> listSelectors(Rule rule) {
        return Stream.concat(
                Stream.of(rule.selector()),
                rule.failedWhen().orElse(List.of()).stream().map(FailureCondition::labels));
    }

    /** Returns the memory that a matcher's pattern takes, in units of about 50 bytes. */
    private static long estimateSize(LabelMatcher matcher) {
        return matcher.operator().hasPattern()
                ? matcher.programSize()
                        + matcher.value().length()
                        + UNICODE_CLASS_SIZE * (long) PatternExpansion.countUnicodeClasses(matcher.value())
                : 0;
    }

    private static Rule parseRule(YamlMapping entry) {
        if (entry.validateKeys(RULE_KEYS)) {
            if (!entry.hasKey(MATCH)) {
                entry.reject(MATCH, "this key is required; '{}' matches all groups");
            } else if (RULE_KEYS.stream().filter(entry::hasKey).count() == 1) {
                entry.reject(MATCH, "the rule sets nothing; add one of " + RULE_KEYS.subList(1, RULE_KEYS.size()));
            }
        }
        return new Rule(
                parseSelector(entry),
                parseExpiry(entry),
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

    private static Optional<Rule.Expiry> parseExpiry(YamlMapping entry) {
        if (entry.hasKey(KEEP_PUSH_TIME) && !entry.hasKey(EXPIRE_AFTER)) {
            entry.reject(KEEP_PUSH_TIME, "this key needs expire_after in the same rule");
        }
        Optional<Duration> keepPushTime =
                entry.readScalar(KEEP_PUSH_TIME).flatMap(RuleValueParser::parseDurationOrZero);
        return entry.readScalar(EXPIRE_AFTER)
                .flatMap(RuleValueParser::parseDurationOrNever)
                .map(ttl -> new Rule.Expiry(
                        ttl, keepPushTime.orElse(Collections.max(List.of(ttl, KEEP_PUSH_TIME_DEFAULT_MIN)))));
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
        String zone =
                entry.readScalar(TIMEZONE).flatMap(RuleValueParser::parseZone).orElse("UTC");
        return Optional.of(readScalarOrList(entry, SCHEDULE))
                .filter(lines -> !lines.isEmpty())
                .flatMap(RuleValueParser::parseCron)
                .map(cron -> ScheduleSpec.ofCron(cron, zone))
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

    private static Grant parseGrant(YamlMapping entry) {
        List<YamlMapping.Scalar> permissions = readScalarOrList(entry, MAY);
        if (entry.hasKey(MATCH) && RULE_KEYS.stream().filter(entry::hasKey).count() > 1 && !entry.hasKey(USER)) {
            entry.reject(MATCH, "this rule is under 'access:'; move it to the 'rules:' list");
        } else if (entry.validateKeys(List.of(USER, MATCH, MAY))) {
            if (!entry.hasKey(USER)) {
                entry.reject(USER, "this key is required; '*' stands for all clients");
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
