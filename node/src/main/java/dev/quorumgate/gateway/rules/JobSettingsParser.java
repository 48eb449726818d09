package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.schedule.Cron;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Parses the job settings, such as the schedule, in a ping's query parameters. Unknown parameters are ignored, because
 * client tools add their own.
 */
public final class JobSettingsParser {
    private static final String NONE = "none";
    private static final int SCHEDULE_LENGTH_MAX = 300;
    private static final int RUN_LABELS_MAX = 10;

    /** Parameter names that users know from other tools, each with the correct name to suggest. */
    private static final List<Map.Entry<String, String>> NAME_SUGGESTIONS = List.of(
            Map.entry("tz", "timezone"),
            Map.entry("time_zone", "timezone"),
            Map.entry("cron", "schedule"),
            Map.entry("every", "expected_every"),
            Map.entry("max_runtime", "max_duration"),
            Map.entry("max-duration", "max_duration"),
            Map.entry("expected-every", "expected_every"),
            Map.entry("run_label", "run_labels"),
            Map.entry("run-labels", "run_labels"),
            Map.entry("fail-after", "fail_after"));

    private final Map<String, List<String>> parameters;

    private JobSettingsParser(Map<String, List<String>> parameters) {
        this.parameters = parameters;
    }

    /**
     * Parses the job settings in a ping's query parameters.
     *
     * @throws IllegalArgumentException if a setting is invalid; the message describes the first error
     */
    public static JobSettings parse(Map<String, List<String>> parameters) {
        for (Map.Entry<String, String> suggestion : NAME_SUGGESTIONS) {
            if (parameters.containsKey(suggestion.getKey())) {
                throw new IllegalArgumentException(
                        "write " + suggestion.getValue() + " instead of " + suggestion.getKey());
            }
        }
        JobSettingsParser parser = new JobSettingsParser(parameters);
        boolean clearsSchedule = parser.readParameter("schedule").equals(NONE)
                || parser.readParameter("expected_every").equals(NONE);
        return new JobSettings(
                clearsSchedule,
                clearsSchedule ? Optional.empty() : parser.parseSchedule(),
                parser.parseDuration("grace", NONE),
                parser.parseDuration("max_duration", NONE),
                parser.parseParameter(
                        "fail_after",
                        text -> text.equals(NONE) ? Optional.of(0) : RuleValueParser.parseFailureCount(text),
                        RuleValueParser.EXPECTED_FAILURE_COUNT),
                parser.parseParameter(
                        "run_labels",
                        JobSettingsParser::parseRunLabels,
                        "up to " + RUN_LABELS_MAX
                                + " grouping labels other than job, such as instance,build, an empty value if no label changes, or none for automatic grouping"));
    }

    private static Optional<List<String>> parseRunLabels(String text) {
        if (text.isEmpty() || text.equals(NONE)) {
            return Optional.of(text.isEmpty() ? List.of() : JobSettings.DEFAULT_RUN_LABELS);
        }
        List<String> names = Stream.of(text.split("[,;]", RUN_LABELS_MAX))
                .map(String::strip)
                .distinct()
                .sorted()
                .toList();
        return names.stream()
                        .allMatch(name -> RuleValueParser.parseRunLabel(name).isPresent())
                ? Optional.of(names)
                : Optional.empty();
    }

    private Optional<ScheduleSpec> parseSchedule() {
        Optional<String> zone = parseParameter("timezone", RuleValueParser::findZoneId, RuleValueParser.EXPECTED_ZONE);
        Optional<ScheduleSpec> intervalSpec =
                parseDuration("expected_every", "never").map(ScheduleSpec::ofInterval);
        if (!parameters.containsKey("schedule")) {
            if (zone.isPresent()) {
                throw new IllegalArgumentException("timezone needs schedule in the same ping");
            }
            return intervalSpec;
        }
        if (intervalSpec.isPresent() || readParameter("schedule").length() > SCHEDULE_LENGTH_MAX) {
            throw new IllegalArgumentException("a ping takes either a schedule of up to " + SCHEDULE_LENGTH_MAX
                    + " characters, or expected_every");
        }
        try {
            return Optional.of(
                    ScheduleSpec.ofCron(Cron.parse(readParameter("schedule")).toString(), zone.orElse("UTC")));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("schedule: " + e.getMessage(), e);
        }
    }

    private Optional<Duration> parseDuration(String name, String zeroKeyword) {
        return parseParameter(
                name,
                text -> text.equals(zeroKeyword)
                        ? Optional.of(Duration.ZERO)
                        : RuleValueParser.parseDuration(text).filter(time -> !time.isZero()),
                RuleValueParser.EXPECTED_DURATION + ", or " + zeroKeyword);
    }

    private <T> Optional<T> parseParameter(String name, Function<String, Optional<T>> parser, String expected) {
        return !parameters.containsKey(name)
                ? Optional.empty()
                : Optional.of(parser.apply(readParameter(name))
                        .orElseThrow(() -> new IllegalArgumentException(name + ": expected " + expected + "; got "
                                + GoQuote.quote(Utf16.truncate(readParameter(name), 50)))));
    }

    private String readParameter(String name) {
        return String.join(";", parameters.getOrDefault(name, List.of())).strip();
    }
}
