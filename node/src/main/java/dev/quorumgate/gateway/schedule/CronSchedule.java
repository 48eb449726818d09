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
 * A cron expression in a time zone. Schedulers disagree about a change of the clocks. So no run is demanded at a time that does not exist, and
 * at a time that occurs twice, either run counts. See {@code docs/schedules.md}.
 */
public record CronSchedule(Cron cron, ZoneId zone) implements Schedule {
    public static final Duration DEFAULT_GRACE = Duration.ofHours(1);

    /** A host with a fast clock runs this much too early. */
    private static final long EARLY_SECONDS = 60;

    private static final int GAPS_COMPARED = 8;

    /** An expression that only matches a skipped hour, year after year, must not keep a thread busy. */
    private static final int SKIPPED_MAX = 500;

    @Override
    public DueTime after(long lastRun) {
        DueTime next = next(lastRun);
        long ahead = next.expected() - lastRun;
        if (ahead > EARLY_SECONDS) {
            return next;
        }
        DueTime following = next(next.expected());
        return 4 * ahead <= following.expected() - next.expected() ? following : next;
    }

    /** Returns the first time after this one, in Unix seconds. */
    public DueTime next(long time) {
        LocalDateTime local = LocalDateTime.ofInstant(Instant.ofEpochSecond(time), zone);
        for (int skipped = 0; ; skipped++) {
            local = cron.next(local);
            ZonedDateTime first = local.atZone(zone);
            boolean exists = first.toLocalDateTime().equals(local);
            if ((exists || skipped >= SKIPPED_MAX) && first.toEpochSecond() > time) {
                long second = first.withLaterOffsetAtOverlap().toEpochSecond();
                return new DueTime(first.toEpochSecond(), second, second + DEFAULT_GRACE.toSeconds());
            }
        }
    }

    @Override
    public Duration interval() {
        LocalDateTime time = cron.next(LocalDate.EPOCH.atStartOfDay());
        List<Duration> gaps = new ArrayList<>();
        while (gaps.size() < GAPS_COMPARED) {
            LocalDateTime next = cron.next(time);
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
