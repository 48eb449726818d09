package dev.quorumgate.gateway.rules;

import com.google.common.base.CharMatcher;
import dev.quorumgate.common.text.SpellingSuggestions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds ping parameters that were meant as a setting. A failed attempt to state a schedule raises an alert, so a name
 * that a client may use for its own purposes, such as {@code period}, counts only with a value that fits the setting.
 */
final class MisspelledSettings {
    private static final CharMatcher LETTERS = CharMatcher.inRange('a', 'z');
    private static final Set<String> INTERVAL_NAMES =
            Set.of("interval", "period", "frequency", "expect", "expected", "expectedinterval", "expectedperiod");
    private static final Set<String> EVERY_NAMES = Set.of("every", "runevery", "runsevery");
    // "&amp;schedule" comes from a URL in HTML.
    private static final Set<String> SCHEDULE_NAMES = Set.of(
            "cron",
            "crontab",
            "cronexpr",
            "cronexpression",
            "cronschedule",
            "schedules",
            "sched",
            "oncalendar",
            "ampschedule");
    private static final Pattern SCHEDULE_VALUE =
            Pattern.compile("(?s)@.+|(hour|dai|week|month|year)ly|.*(\\*|\\d:\\d\\d).*");

    private MisspelledSettings() {}

    /** Returns the first parameter that was meant as {@code setting}, but has another name. */
    static Optional<String> find(String setting, Map<String, List<String>> parameters) {
        return parameters.entrySet().stream()
                .filter(parameter -> !parameter.getKey().equals(setting)
                        && isMeantAs(
                                setting,
                                LETTERS.retainFrom(parameter.getKey().toLowerCase(Locale.ROOT)),
                                parameter.getValue().get(0).strip()))
                .map(Map.Entry::getKey)
                .sorted()
                .findFirst();
    }

    private static boolean isMeantAs(String setting, String letters, String value) {
        return switch (setting) {
            case "expected_every" ->
                letters.contains("expectedevery")
                        || SpellingSuggestions.isNear(letters, "expectevery", 1)
                        || SpellingSuggestions.isNear(letters, "expectedevery", 1)
                        || (SpellingSuggestions.isNear(letters, "expectedevery", 3) && isDuration(value))
                        || EVERY_NAMES.contains(letters)
                        || (INTERVAL_NAMES.contains(letters) && isDuration(value));
            // Longer words, such as scheduler and reschedule, are no typos.
            case "schedule" ->
                letters.equals("schedule")
                        || (SpellingSuggestions.isNear(letters, "schedule", 2) && !letters.contains("schedule"))
                        || (SCHEDULE_NAMES.contains(letters)
                                && SCHEDULE_VALUE.matcher(value).matches());
            case "timezone" ->
                letters.equals("tz")
                        || letters.equals("timezone")
                        || (SpellingSuggestions.isNear(letters, "timezone", 2)
                                && RuleValueParser.findZoneId(value).isPresent());
            case "grace" ->
                SpellingSuggestions.isNear(letters, "grace", 2) && letters.startsWith("g") && isDuration(value);
            case "max_duration" -> letters.equals("maxduration") || letters.equals("maxruntime");
            case "run_labels" -> letters.equals("runlabels") || letters.equals("runlabel");
            case "fail_after" -> letters.equals("failafter");
            default -> throw new IllegalArgumentException(setting);
        };
    }

    private static boolean isDuration(String value) {
        return RuleValueParser.parseDuration(value)
                .filter(time -> !time.isZero())
                .isPresent();
    }
}
