package dev.quorumgate.http.json;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.Locale;

/**
 * Formats times as RFC 3339 in a fixed time zone, without trailing zeros in the fraction:
 * {@code 2026-05-27T10:00:01.5Z}. Not thread-safe.
 */
public final class Timestamps {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private static final DateTimeFormatter RFC_3339 = new DateTimeFormatterBuilder()
            .appendPattern("uuuu-MM-dd'T'HH:mm:ss")
            .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
            .appendOffset("+HH:MM", "Z")
            .toFormatter(Locale.ROOT);

    private final ZoneId zone;

    /** The most recently formatted time. It is cached because a group's families usually share one push time. */
    private long lastNanos;

    private String lastFormatted;

    public Timestamps(ZoneId zone) {
        this.zone = zone;
        this.lastFormatted = format(Instant.EPOCH);
    }

    /** Formats a time given in Unix nanoseconds. */
    public String format(long nanos) {
        if (nanos != lastNanos) {
            lastNanos = nanos;
            lastFormatted = format(Instant.ofEpochSecond(
                    Math.floorDiv(nanos, NANOS_PER_SECOND), Math.floorMod(nanos, NANOS_PER_SECOND)));
        }
        return lastFormatted;
    }

    public String format(Instant time) {
        return RFC_3339.format(OffsetDateTime.ofInstant(time, zone));
    }
}
