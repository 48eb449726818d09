package dev.quorumgate.clustertests.history;

import dev.quorumgate.clustertests.harness.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Records when requests failed or were slow. Clients report each request on completion. Thread-safe. */
public final class Timeline {
    private static final Duration SLOW = Duration.ofSeconds(1);

    private final List<Failure> failures = new ArrayList<>();
    private Instant lastSuccessStart = Instant.MIN;
    private Instant lastDisruptionEnd = Instant.MIN;

    /** A request that did not return 200. */
    public record Failure(Instant startTime, String reason) {}

    synchronized void recordResponse(Instant startTime, Response response) {
        if (response.status() != 200) {
            recordFailure(startTime, response.toString());
            return;
        }
        if (startTime.isAfter(lastSuccessStart)) {
            lastSuccessStart = startTime;
        }
        if (response.latency().compareTo(SLOW) > 0) {
            lastDisruptionEnd = Instant.now();
        }
    }

    synchronized void recordFailure(Instant startTime, String reason) {
        failures.add(new Failure(startTime, reason));
        lastDisruptionEnd = Instant.now();
    }

    public synchronized boolean hasSuccessStartedAfter(Instant time) {
        return lastSuccessStart.isAfter(time);
    }

    public synchronized List<Failure> failuresStartedAfter(Instant time) {
        return failures.stream().filter(each -> each.startTime().isAfter(time)).toList();
    }

    /**
     * Returns the duration from {@code time} to the end of the last request that failed or took over a second, or zero
     * if none has since then.
     */
    public synchronized Duration disruptionSince(Instant time) {
        return lastDisruptionEnd.isAfter(time) ? Duration.between(time, lastDisruptionEnd) : Duration.ZERO;
    }
}
