package dev.quorumgate.gateway.rules;

import com.google.common.base.CharMatcher;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.schedule.InvalidScheduleException;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses the job settings, such as the schedule, in a ping's query parameters. Unknown parameters are ignored, because
 * client tools add their own.
 */
public final class JobSettingsParser {
    public static final Set<String> NAMES =
            Set.of("schedule", "timezone", "expected_every", "grace", "max_duration", "fail_after", "run_labels");

    private static final String NONE = "none";
    private static final int SCHEDULE_LENGTH_MAX = 300;
    private static final int RUN_LABELS_MAX = 10;

    /**
     * The valid settings of a ping.
     *
     * @param error describes the settings that were ignored; empty if there are none
     * @param scheduleError the part of {@code error} that explains why an attempt to state a schedule failed; empty if
     *     the settings have a schedule, or the ping does not try to state one
     */
    public record Result(JobSettings settings, Reason error, Reason scheduleError) {}

    private final Map<String, List<String>> parameters;
    private final List<Reason> errors = new ArrayList<>();

    private JobSettingsParser(Map<String, List<String>> parameters) {
        this.parameters = new HashMap<>(parameters);
    }

    /** Parses a ping's settings. An invalid setting does not affect the others, because cron discards the warning. */
    public static Result parse(Map<String, List<String>> parameters) {
        return new JobSettingsParser(parameters).parseSettings();
    }

    private Result parseSettings() {
        boolean clearsEarlier = parameters
                .keySet()
                .removeAll(Stream.of("schedule", "expected_every")
                        .filter(name -> readParameter(name).equals(NONE))
                        .toList());
        Optional<ScheduleSpec> schedule = parseSchedule(clearsEarlier);
        if (schedule.isEmpty()) {
            reportMisspelled("expected_every", "schedule");
        }
        boolean hasFailedSchedule = schedule.isEmpty() && !errors.isEmpty();
        reportMisspelled("timezone");
        Reason scheduleError = hasFailedSchedule ? Reason.join("; ", errors) : Reason.NONE;
        reportMisspelled("grace", "max_duration", "run_labels", "fail_after");
        JobSettings settings = new JobSettings(
                clearsEarlier,
                schedule,
                parseDuration("grace", NONE),
                parseDuration("max_duration", NONE),
                parseParameter(
                        "fail_after",
                        text -> text.equals(NONE) ? Optional.of(0) : RuleValueParser.parseFailureCount(text),
                        RuleValueParser.EXPECTED_FAILURE_COUNT),
                parseParameter(
                        "run_labels",
                        JobSettingsParser::parseRunLabels,
                        "up to " + RUN_LABELS_MAX
                                + " grouping labels other than job, such as instance,build, an empty value if no label changes, or none for automatic grouping"));
        return new Result(settings, Reason.join("; ", errors), scheduleError);
    }

    private void reportMisspelled(String... settings) {
        for (String setting : settings) {
            MisspelledSettings.find(setting, parameters)
                    .ifPresent(name -> errors.add(Reason.of(
                            "write %s instead of %s",
                            Reason.ofPublic(setting), Utf16.truncate(name.replaceAll("\\s", " "), 50))));
        }
    }

    /** Also accepts the brackets of a rule, in which alerts give their advice. */
    private static Optional<List<String>> parseRunLabels(String list) {
        String text = CharMatcher.anyOf("[] ").trimFrom(list);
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

    private Optional<ScheduleSpec> parseSchedule(boolean clearsEarlier) {
        Optional<ScheduleSpec> interval =
                parseDuration("expected_every", "never").map(ScheduleSpec::ofInterval);
        if (!parameters.containsKey("schedule")) {
            if (parameters.containsKey("timezone") && !clearsEarlier) {
                errors.add(Reason.of("timezone needs schedule in the same ping"));
            }
            return interval;
        }
        Optional<ScheduleSpec> cron = parseCron();
        if (cron.isPresent() && interval.isPresent()) {
            errors.add(Reason.of("expected_every is ignored, because the ping has a schedule"));
        }
        return cron.or(() -> interval);
    }

    private Optional<ScheduleSpec> parseCron() {
        Optional<String> zone = parseParameter("timezone", RuleValueParser::findZoneId, RuleValueParser.EXPECTED_ZONE);
        String text = readParameter("schedule");
        if (text.length() > SCHEDULE_LENGTH_MAX) {
            errors.add(Reason.of("schedule: expected up to %s characters", SCHEDULE_LENGTH_MAX));
        } else if (zone.isEmpty()
                && (parameters.containsKey("timezone")
                        || MisspelledSettings.find("timezone", parameters).isPresent())) {
            errors.add(Reason.of("schedule is ignored, because its time zone is unknown"));
        } else {
            try {
                return Optional.of(ZonedCronParser.parse(text, zone));
            } catch (InvalidScheduleException e) {
                errors.add(Reason.of("schedule: %s", e.reason()));
            }
        }
        return Optional.empty();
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
        if (!parameters.containsKey(name)) {
            return Optional.empty();
        }
        Optional<T> value = parser.apply(readParameter(name));
        if (value.isEmpty()) {
            errors.add(Reason.of(
                    "%s: expected %s; got %s",
                    Reason.ofPublic(name),
                    Reason.ofPublic(expected),
                    GoQuote.quote(Utf16.truncate(readParameter(name), 50))));
        }
        return value;
    }

    /** Joins the values of a repeated parameter. One that is empty or repeats another adds nothing. */
    private String readParameter(String name) {
        return parameters.getOrDefault(name, List.of()).stream()
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .distinct()
                .collect(Collectors.joining(";"));
    }
}
