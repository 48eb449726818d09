package dev.quorumgate.gateway.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A cron expression in a time zone. Schedulers handle daylight saving time transitions differently, so no run is
 * expected at a skipped local time, and a run at either occurrence of a repeated local time counts. See
 * {@code docs/reference/job-states.md}.
 */
public record CronSchedule(Cron cron, ZoneId zone) implements Schedule {
    public static final Duration DEFAULT_GRACE = Duration.ofHours(1);

    /** How early a run may be and still count for the upcoming scheduled time, to allow for hosts with fast clocks. */
    private static final long EARLY_SECONDS_MAX = 60;

    private static final int GAPS_COMPARED = 8;

    /**
     * Bounds the search for an expression that, year after year, matches only the hour that daylight saving time skips.
     */
    private static final int SKIPPED_TIMES_MAX = 500;

    @Override
    public DueTime nextDueTime(long lastRun) {
        DueTime next = nextOccurrence(lastRun);
        long secondsEarly = next.expected() - lastRun;
        if (secondsEarly > EARLY_SECONDS_MAX) {
            return next;
        }
        DueTime following = nextOccurrence(next.expected());
        return 4 * secondsEarly <= following.expected() - next.expected() ? following : next;
    }

    /** Returns the due time of the first scheduled run after {@code time}, which is in Unix seconds. */
    public DueTime nextOccurrence(long time) {
        LocalDateTime local = LocalDateTime.ofInstant(Instant.ofEpochSecond(time), zone);
        for (int skipped = 0; ; skipped++) {
            local = cron.nextOccurrence(local);
            ZonedDateTime firstOccurrence = local.atZone(zone);
            boolean exists = firstOccurrence.toLocalDateTime().equals(local);
            if ((exists || skipped >= SKIPPED_TIMES_MAX) && firstOccurrence.toEpochSecond() > time) {
                long lastOccurrence = firstOccurrence.withLaterOffsetAtOverlap().toEpochSecond();
                return new DueTime(
                        firstOccurrence.toEpochSecond(), lastOccurrence, lastOccurrence + DEFAULT_GRACE.toSeconds());
            }
        }
    }

    @Override
    public Duration interval() {
        LocalDateTime time = cron.nextOccurrence(LocalDate.EPOCH.atStartOfDay());
        List<Duration> gaps = new ArrayList<>();
        while (gaps.size() < GAPS_COMPARED) {
            LocalDateTime next = cron.nextOccurrence(time);
            gaps.add(Duration.between(time, next));
            time = next;
        }
        return Collections.min(gaps);
    }

    @Override
    public boolean isRegular() {
        return true;
    }
}
