package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.schedule.Cron;
import dev.quorumgate.gateway.schedule.InvalidScheduleException;
import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses a {@code schedule}, which may name its own time zone, as crontabs, CronJobs and systemd timers do. */
final class ZonedCronParser {
    private static final Pattern ZONE_VARIABLE =
            Pattern.compile("(?imU)(?<=^|;)\\h*+(?:CRON_)?TZ=[\"']?([^\\s;\"']*+)[\"']?");
    private static final Pattern LAST_WORD = Pattern.compile("(?mU)(?<=\\h)(\\p{Alpha}[^\\s;]*+)(?=\\h*+(;|$))");

    private ZonedCronParser() {}

    /**
     * Returns the schedule, with its time zone apart from its lines.
     *
     * @param timezone the valid zone of the key {@code timezone}, if that is set
     * @throws InvalidScheduleException if a line is invalid, or the zones differ; the message is user-facing
     */
    static ScheduleSpec parse(String text, Optional<String> timezone) {
        List<String> zones = new ArrayList<>(timezone.stream().toList());
        String withoutVariables = ZONE_VARIABLE.matcher(text).replaceAll(variable -> {
            zones.add(RuleValueParser.findZoneId(variable.group(1))
                    .orElseThrow(() -> new InvalidScheduleException(Reason.of(
                            "expected %s; got '%s'",
                            Reason.ofPublic(RuleValueParser.EXPECTED_ZONE), Utf16.truncate(variable.group(1), 50)))));
            return "";
        });
        String lines = LAST_WORD.matcher(withoutVariables).replaceAll(word -> {
            Optional<String> zone = RuleValueParser.findZoneId(word.group(1));
            zone.ifPresent(zones::add);
            return zone.isPresent() ? "" : "$0";
        });
        String zone = zones.isEmpty() ? "UTC" : zones.get(0);
        for (String other : zones) {
            if (!ZoneId.of(other).getRules().equals(ZoneId.of(zone).getRules())) {
                throw new InvalidScheduleException(Reason.of(
                        "the time zones %s and %s conflict; remove one",
                        Reason.ofPublic(zone), Reason.ofPublic(other)));
            }
        }
        return ScheduleSpec.ofCron(Cron.parse(lines).toString(), zone);
    }
}
