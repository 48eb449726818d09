package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.text.Utf8Length;
import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.yaml.SourcePosition;
import dev.quorumgate.common.yaml.YamlFile;
import dev.quorumgate.common.yaml.YamlMapping;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.ScheduleSpec;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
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

/** Parses and validates the YAML rules document, which {@code docs/rules.md} describes. */
public final class RulesParser {
    private static final int BYTES_MAX = 64 << 10;
    private static final int ENTRIES_MAX = 200;
    private static final int PROGRAM_SIZE_MAX = 5000;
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

    private RulesParser() {}

    public static Rules parse(String text) throws InvalidRulesException {
        if (Utf8Length.of(text) > BYTES_MAX) {
            throw new InvalidRulesException("1:1: the rules have more than " + BYTES_MAX + " bytes");
        }
        ValidationErrors<SourcePosition> problems = new ValidationErrors<>();
        Optional<Rules> rules =
                YamlFile.root(text, SourcePosition.UNNAMED, RULES, problems).map(root -> document(text, root));
        if (!problems.isEmpty()) {
            throw new InvalidRulesException(problems.all().stream()
                    .distinct()
                    .limit(ERRORS_MAX)
                    .map(line -> line.replace("\n", "\\n"))
                    .collect(Collectors.joining("\n")));
        }
        return rules.orElseThrow(
                () -> new InvalidRulesException("1:1: the file is empty; to remove all rules, write 'rules: []'"));
    }

    /**
     * Returns whether a rules document has an access section. Ignores all other keys, so it also works for a document
     * that a newer version has accepted.
     */
    public static boolean hasAccessSection(String text) {
        return YamlFile.root(text, SourcePosition.UNNAMED, RULES, new ValidationErrors<>())
                .filter(root -> root.hasList(ACCESS))
                .isPresent();
    }

    private static Rules document(String text, YamlMapping root) {
        root.allowOnly(List.of(RULES, ACCESS));
        Rules rules =
                new Rules(text, entries(root, RULES, RulesParser::rule), entries(root, ACCESS, RulesParser::grant));
        if (root.hasList(ACCESS) && root.sections(ACCESS).isEmpty()) {
            root.refuse(ACCESS, "expected at least one user; remove the section to allow everything");
        }
        if (rules.programSize() > PROGRAM_SIZE_MAX) {
            root.refuse(RULES, "the regular expressions are too large in total; use fewer or simpler ones");
        }
        return rules;
    }

    private static <T> List<T> entries(YamlMapping root, String key, Function<YamlMapping, T> reader) {
        List<YamlMapping> entries = root.sections(key);
        if (entries.size() > ENTRIES_MAX) {
            root.refuse(
                    key,
                    "expected at most " + ENTRIES_MAX + " entries, got " + entries.size()
                            + (key.equals(RULES) ? "; jobs can also send their schedules in their pings" : ""));
            return List.of();
        }
        return entries.stream().map(reader).toList();
    }

    private static Rule rule(YamlMapping entry) {
        if (entry.allowOnly(RULE_KEYS)) {
            if (!entry.has(MATCH)) {
                entry.refuse(MATCH, "this key is required; '{}' matches all groups");
            } else if (RULE_KEYS.stream().filter(entry::has).count() == 1) {
                entry.refuse(MATCH, "the rule sets nothing; add one of " + RULE_KEYS.subList(1, RULE_KEYS.size()));
            }
        }
        return new Rule(
                selector(entry),
                expiry(entry),
                entry.text(EXPIRE_SERIES_AFTER).flatMap(RuleValueParser::durationOrNever),
                timing(entry),
                entry.text(GRACE).flatMap(RuleValueParser::interval),
                entry.has(EACH_GROUP) ? Optional.of(entry.bool(EACH_GROUP, false)) : Optional.empty(),
                list(entry, FAILED_WHEN, "comparisons", RuleValueParser::condition),
                new StoreLimits(limit(entry, MAX_GROUPS), limit(entry, MAX_SERIES)),
                aggregation(entry),
                resourceLabels(entry),
                list(entry, LEVELS, "metrics", RuleValueParser::metricPattern),
                entry.text(MAX_DURATION).flatMap(RuleValueParser::interval),
                entry.text(FAIL_AFTER)
                        .flatMap(text -> text.parsed(RuleValueParser::failures, RuleValueParser.FAILURES)),
                entry.text(LAST_SUCCESS).flatMap(RuleValueParser::metric),
                labels(entry),
                list(
                                entry,
                                RUN_LABELS,
                                "labels",
                                text -> text.parsed(RuleValueParser::runLabel, RuleValueParser.RUN_LABEL))
                        .map(names -> names.stream().distinct().sorted().toList()));
    }

    private static GroupSelector selector(YamlMapping entry) {
        if (entry.hasMapping(MATCH)) {
            entry.refuse(MATCH, "put the matchers in single quotes: '{job=\"backup\"}'");
            return GroupSelector.ALL;
        }
        return entry.text(MATCH).flatMap(RuleValueParser::selector).orElse(GroupSelector.ALL);
    }

    private static Optional<Rule.Expiry> expiry(YamlMapping entry) {
        if (entry.has(KEEP_PUSH_TIME) && !entry.has(EXPIRE_AFTER)) {
            entry.refuse(KEEP_PUSH_TIME, "this key needs expire_after in the same rule");
        }
        Optional<Duration> kept = entry.text(KEEP_PUSH_TIME).flatMap(RuleValueParser::durationOrZero);
        return entry.text(EXPIRE_AFTER)
                .flatMap(RuleValueParser::durationOrNever)
                .map(after -> new Rule.Expiry(
                        after, kept.orElse(Collections.max(List.of(after, KEEP_PUSH_TIME_DEFAULT_MIN)))));
    }

    private static Optional<ScheduleSpec> timing(YamlMapping entry) {
        if (entry.has(SCHEDULE) && entry.has(EXPECTED_EVERY)) {
            entry.refuse(SCHEDULE, "a rule takes either schedule or expected_every");
        }
        if (entry.has(TIMEZONE) && !entry.has(SCHEDULE)) {
            entry.refuse(TIMEZONE, "this key needs schedule in the same rule");
        }
        if (entry.hasList(SCHEDULE) && entry.list(SCHEDULE).isEmpty()) {
            entry.refuse(SCHEDULE, "expected at least one line");
        }
        String zone = entry.text(TIMEZONE).flatMap(RuleValueParser::zone).orElse("UTC");
        return Optional.of(oneOrMore(entry, SCHEDULE))
                .filter(lines -> !lines.isEmpty())
                .flatMap(RuleValueParser::cron)
                .map(cron -> ScheduleSpec.by(cron, zone))
                .or(() -> entry.text(EXPECTED_EVERY)
                        .flatMap(RuleValueParser::durationOrNever)
                        .map(ScheduleSpec::every));
    }

    private static <T> Optional<List<T>> list(
            YamlMapping entry, String key, String items, Function<YamlMapping.Text, Optional<T>> reader) {
        List<YamlMapping.Text> texts = oneOrMore(entry, key);
        if (texts.size() > LIST_LENGTH_MAX) {
            entry.refuse(key, "expected at most " + LIST_LENGTH_MAX + " " + items + ", got " + texts.size());
        }
        return Optional.of(texts.stream()
                        .flatMap(text -> reader.apply(text).stream())
                        .toList())
                .filter(any -> entry.has(key));
    }

    private static Optional<List<Label>> labels(YamlMapping entry) {
        return entry.section(LABELS).map(section -> {
            List<Label> labels = new ArrayList<>();
            new TreeMap<>(section.texts())
                    .forEach((name, text) ->
                            RuleValueParser.alertLabel(name, text).ifPresent(labels::add));
            if (labels.size() > LIST_LENGTH_MAX) {
                entry.refuse(LABELS, "expected at most " + LIST_LENGTH_MAX + " labels, got " + labels.size());
            }
            return List.copyOf(labels);
        });
    }

    private static long limit(YamlMapping entry, String key) {
        return entry.text(key).flatMap(RuleValueParser::count).orElse(StoreLimits.NONE);
    }

    private static Optional<Aggregation> aggregation(YamlMapping entry) {
        boolean isOn = entry.bool(AGGREGATE, false);
        for (String key : List.of(GAUGES, DROP_LABELS)) {
            if (entry.has(key) && !isOn) {
                entry.refuse(key, "this key needs 'aggregate: true' in the same rule");
            }
        }
        Map<String, YamlMapping.Text> written = entry.hasMapping(GAUGES)
                ? entry.section(GAUGES).orElseThrow().texts()
                : entry.text(GAUGES)
                        .map(mode -> Map.of(Aggregation.OTHER_GAUGES, mode))
                        .orElse(Map.of());
        Map<String, GaugeMode> gauges = new TreeMap<>();
        written.forEach((name, text) ->
                RuleValueParser.choice(text, GaugeMode.class).ifPresent(mode -> gauges.put(name, mode)));
        Set<String> dropped = oneOrMore(entry, DROP_LABELS).stream()
                .flatMap(text -> RuleValueParser.droppedLabel(text).stream())
                .collect(Collectors.toSet());
        return entry.has(AGGREGATE) ? Optional.of(new Aggregation(isOn, gauges, dropped)) : Optional.empty();
    }

    private static Optional<List<String>> resourceLabels(YamlMapping entry) {
        return list(entry, RESOURCE_LABELS, "attributes", RuleValueParser::resourceLabel)
                .map(names -> names.stream().distinct().sorted().toList());
    }

    private static List<YamlMapping.Text> oneOrMore(YamlMapping entry, String key) {
        return entry.hasList(key) ? entry.list(key) : entry.text(key).stream().toList();
    }

    private static Grant grant(YamlMapping entry) {
        List<YamlMapping.Text> permissions = oneOrMore(entry, MAY);
        if (entry.has(MATCH) && RULE_KEYS.stream().filter(entry::has).count() > 1 && !entry.has(USER)) {
            entry.refuse(MATCH, "this rule is under 'access:'; move it to the 'rules:' list");
        } else if (entry.allowOnly(List.of(USER, MATCH, MAY))) {
            if (!entry.has(USER)) {
                entry.refuse(USER, "this key is required; '*' stands for all clients");
            }
            if (permissions.isEmpty()) {
                entry.refuse(MAY, "expected at least one of " + RuleValueParser.words(Permission.class));
            }
        }
        return new Grant(
                entry.text(USER).map(YamlMapping.Text::value).orElse(""),
                selector(entry),
                permissions.stream()
                        .flatMap(text -> RuleValueParser.choice(text, Permission.class).stream())
                        .distinct()
                        .toList());
    }
}
