package dev.quorumgate.gateway.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The daylight saving time transitions of the major time zones. A learned schedule must allow for all of them, because
 * the job's time zone is unknown.
 */
final class DstTransitions {
    /**
     * The time zones whose transitions are considered. Berlin stands for all of Europe, where clocks change
     * simultaneously.
     */
    private static final List<String> ZONES = List.of(
            "Europe/Berlin",
            "America/St_Johns",
            "America/Halifax",
            "America/New_York",
            "America/Chicago",
            "America/Denver",
            "America/Los_Angeles",
            "America/Anchorage",
            "America/Santiago",
            "Australia/Sydney",
            "Australia/Adelaide",
            "Pacific/Auckland",
            "Asia/Jerusalem",
            "Africa/Cairo");

    private static final Instant RANGE_START = Instant.parse("2020-01-01T00:00:00Z");
    private static final int TRANSITIONS_PER_ZONE = 160;

    private static final long[] TRANSITION_TIMES = ZONES.stream()
            .map(zone -> ZoneId.of(zone).getRules())
            .flatMap(rules -> Stream.iterate(
                            rules.nextTransition(RANGE_START),
                            Objects::nonNull,
                            transition -> rules.nextTransition(transition.getInstant()))
                    .limit(TRANSITIONS_PER_ZONE))
            .mapToLong(ZoneOffsetTransition::toEpochSecond)
            .sorted()
            .toArray();

    private DstTransitions() {}

    /**
     * Returns the number of seconds by which daylight saving time may have shifted clocks between two times, given in
     * Unix seconds.
     */
    static long maxShiftBetween(long from, long to) {
        int index = Arrays.binarySearch(TRANSITION_TIMES, from);
        int nextIndex = index >= 0 ? index : -1 - index;
        return nextIndex < TRANSITION_TIMES.length && TRANSITION_TIMES[nextIndex] <= to
                ? Duration.ofHours(1).toSeconds()
                : 0;
    }
}
