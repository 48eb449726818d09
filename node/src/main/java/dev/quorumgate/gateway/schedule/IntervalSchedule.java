package dev.quorumgate.gateway.schedule;

import java.time.Duration;

/** The schedule of {@code expected_every}. */
public record IntervalSchedule(Duration interval) implements Schedule {
    @Override
    public Due after(long lastRun) {
        long next = lastRun + interval.toSeconds();
        return new Due(next, next, next + Due.tolerance(interval.toSeconds()));
    }

    @Override
    public boolean isRegular() {
        return true;
    }
}
