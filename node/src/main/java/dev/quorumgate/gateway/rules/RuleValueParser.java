package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.common.yaml.YamlMapping;
import dev.quorumgate.gateway.checks.AlertLabels;
import dev.quorumgate.gateway.schedule.InvalidScheduleException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.parse.otlp.OtlpNames;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.rules.ScheduleSpec;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorParser;
import java.time.Duration;
import java.time.zone.ZoneRulesProvider;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses scalar values of the rules document. An invalid value yields an empty result, and methods that take a YAML
 * value also report an error at its source position.
 */
public final class RuleValueParser {
    private static final Duration DURATION_MAX = Duration.ofDays(3650);
    static final String EXPECTED_FAILURE_COUNT = "a number from 1 to 10";
    static final String EXPECTED_ZONE = "the name of a time zone, such as Europe/Berlin, America/New_York or UTC";
    static final String EXPECTED_DURATION = "a duration from 1s to 3650d, such as 90s, 15m, 1h30m or 7d";

    private static final Pattern CONDITION = Pattern.compile(
            "(?U)\\s*([^\\s=!<>{}()\\[\\],\"'+*/]{1,200})\\s*(\\{.{0,500}}|)\\s*(==|!=|<=|>=|<|>)\\s*([-+]?(?:[0-9]{1,30}\\.?[0-9]{0,30}|\\.[0-9]{1,30})(?:[eE][-+]?[0-9]{1,2})?)\\s*");

    static final String EXPECTED_RUN_LABEL = "the name of a grouping label other than job, such as instance";

    private static final Pattern RUN_LABEL_NAME = Pattern.compile("(?!job$|__)[\\p{L}\\p{N}_.:/-]{1,100}");

    private RuleValueParser() {}

    static Optional<String> parseRunLabel(String name) {
        return Optional.of(name).filter(RUN_LABEL_NAME.asMatchPredicate());
    }

    static Optional<GroupSelector> parseSelector(YamlMapping.Scalar text) {
        try {
            return Optional.of(SelectorParser.parseGroupSelector(List.of(text.value())));
        } catch (InvalidParameterException e) {
            text.reject(String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /**
     * Parses a positive duration, or {@code never} as zero. A literal zero is rejected, because it could also mean
     * "immediately".
     */
    static Optional<Duration> parseDurationOrNever(YamlMapping.Scalar text) {
        return text.parse(
                value -> value.equals("never")
                        ? Optional.of(Duration.ZERO)
                        : parseDuration(value).filter(time -> !time.isZero()),
                EXPECTED_DURATION + ", or never");
    }

    static Optional<Duration> parsePositiveDuration(YamlMapping.Scalar text) {
        return text.parse(value -> parseDuration(value).filter(time -> !time.isZero()), EXPECTED_DURATION);
    }

    static Optional<Duration> parseDurationOrZero(YamlMapping.Scalar text) {
        return text.parse(RuleValueParser::parseDuration, EXPECTED_DURATION + ", or 0s");
    }

    public static Optional<Duration> parseDuration(String text) {
        return Quantities.parseDuration(text)
                .filter(time -> (time.isZero() || time.toSeconds() >= 1) && time.compareTo(DURATION_MAX) <= 0);
    }

    static Optional<ScheduleSpec> parseCron(List<YamlMapping.Scalar> lines, Optional<String> zone) {
        YamlMapping.Scalar text = lines.get(0);
        try {
            return Optional.of(ZonedCronParser.parse(
                    lines.stream().map(YamlMapping.Scalar::value).collect(Collectors.joining(";")), zone));
        } catch (InvalidScheduleException e) {
            text.reject(e.reason().text());
            return Optional.empty();
        }
    }

    /**
     * Parses a time zone name. UTC offsets are rejected, because daylight saving time makes them wrong for half of the
     * year in many places.
     */
    static Optional<String> parseZone(YamlMapping.Scalar text) {
        return text.parse(RuleValueParser::findZoneId, EXPECTED_ZONE);
    }

    static Optional<String> findZoneId(String name) {
        Set<String> zones = ZoneRulesProvider.getAvailableZoneIds();
        return zones.contains(name)
                ? Optional.of(name)
                : zones.stream().filter(name.strip()::equalsIgnoreCase).findAny();
    }

    static Optional<Integer> parseFailureCount(String text) {
        return Optional.of(text).filter(digits -> digits.matches("[1-9]|10")).map(Integer::valueOf);
    }

    static Optional<String> parseMetricName(YamlMapping.Scalar text) {
        return text.parse(
                value -> Optional.of(value).filter(name -> name.matches("[^\\s=!<>{}(),]{1,200}")),
                "the name of a gauge, such as etl_last_success_timestamp_seconds");
    }

    static Optional<Label> parseAlertLabel(String name, YamlMapping.Scalar text) {
        if (!AlertLabels.isAllowedName(name)) {
            text.reject("this name is not allowed for an alert label; use letters, digits and _, and none of "
                    + AlertLabels.RESERVED_NAMES);
            return Optional.empty();
        }
        return text.parse(
                value -> Optional.of(new Label(name, value)).filter(any -> value.length() <= AlertLabels.LENGTH_MAX),
                "at most " + AlertLabels.LENGTH_MAX + " characters");
    }

    static Optional<FailureCondition> parseCondition(YamlMapping.Scalar text) {
        String expected = text.value().contains("time()")
                ? "a comparison without functions; name a gauge with the time of the last success in the key last_success"
                : "the name of a metric with or without matchers, one of == != < <= > >=, and a plain number, as in 'backup_success == 0'; write several as a list";
        Optional<Matcher> match =
                text.parse(value -> Optional.of(CONDITION.matcher(value)).filter(Matcher::matches), expected);
        try {
            return match.isEmpty() ? Optional.empty() : Optional.of(buildCondition(match.get()));
        } catch (InvalidParameterException e) {
            text.reject(String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    private static FailureCondition buildCondition(Matcher match) throws InvalidParameterException {
        FailureCondition.Comparison comparison = Stream.of(FailureCondition.Comparison.values())
                .filter(each -> each.symbol().equals(match.group(3)))
                .findAny()
                .orElseThrow();
        return new FailureCondition(
                match.group(1),
                match.group(2).isEmpty()
                        ? GroupSelector.ALL
                        : SelectorParser.parseGroupSelector(List.of(match.group(2))),
                comparison,
                Double.parseDouble(match.group(4)),
                String.join(" ", match.group(1) + match.group(2), match.group(3), match.group(4)));
    }

    /** Parses an OTLP resource attribute name or the corresponding label name, and returns the label name. */
    static Optional<String> parseResourceLabel(YamlMapping.Scalar text) {
        return text.parse(
                value -> Optional.of(value)
                        .filter(key -> key.matches("[^\\s,*]{1,200}"))
                        .map(OtlpNames::toResourceLabelName)
                        .filter(name -> !name.equals(GroupingKey.JOB) && !name.startsWith("__")),
                "one resource attribute other than job, such as deployment.environment.name; write several as a list");
    }

    /**
     * Parses a label name in {@code drop_labels}. Comma-separated lists and patterns are rejected, because they would
     * be treated as one name that never matches.
     */
    static Optional<String> parseDroppedLabel(YamlMapping.Scalar text) {
        return text.parse(
                value -> Optional.of(value)
                        .filter(name -> name.matches("[^\\s,*|]+") && !name.matches("job|le|quantile|__.*")),
                "the name of one label, other than job, le and quantile; write several as [a, b]; patterns are not supported");
    }

    static Optional<String> parseMetricPattern(YamlMapping.Scalar text) {
        return text.parse(
                value -> Optional.of(value).filter(name -> name.matches("[\\w:*]{1,200}")),
                "the name of a metric as a scrape shows it, such as seen_total or wait_seconds, or a pattern such as 'system_*'; write several as a list");
    }

    static Optional<Long> parseCount(YamlMapping.Scalar text) {
        return text.parse(
                value -> Optional.of(value.replace("_", ""))
                        .filter(digits -> digits.matches("\\d{1,15}"))
                        .map(Long::valueOf),
                "a whole number such as 500");
    }

    static <E extends Enum<E>> Optional<E> parseEnum(YamlMapping.Scalar text, Class<E> type) {
        return text.parse(
                value -> Optional.of(value)
                        .filter(lowerCaseEnumNames(type)::contains)
                        .map(word -> Enum.valueOf(type, word.toUpperCase(Locale.ROOT))),
                "one of " + lowerCaseEnumNames(type));
    }

    static List<String> lowerCaseEnumNames(Class<? extends Enum<?>> type) {
        return Stream.of(type.getEnumConstants())
                .map(each -> each.name().toLowerCase(Locale.ROOT))
                .toList();
    }
}
