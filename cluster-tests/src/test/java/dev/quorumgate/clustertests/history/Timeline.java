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
    private Instant lastSuccessBegun = Instant.MIN;
    private Instant lastTroubleEnded = Instant.MIN;

    /** A request that did not return 200. */
    public record Failure(Instant begun, String why) {}

    synchronized void answered(Instant begun, Response response) {
        if (response.status() != 200) {
            failed(begun, response.toString());
            return;
        }
        if (begun.isAfter(lastSuccessBegun)) {
            lastSuccessBegun = begun;
        }
        if (response.latency().compareTo(SLOW) > 0) {
            lastTroubleEnded = Instant.now();
        }
    }

    synchronized void failed(Instant begun, String why) {
        failures.add(new Failure(begun, why));
        lastTroubleEnded = Instant.now();
    }

    public synchronized boolean hasSuccessBegunAfter(Instant time) {
        return lastSuccessBegun.isAfter(time);
    }

    public synchronized List<Failure> failuresBegunAfter(Instant time) {
        return failures.stream().filter(each -> each.begun().isAfter(time)).toList();
    }

    /**
     * Returns the duration from {@code time} to the end of the last request that failed or took over a second, or zero
     * if none has since then.
     */
    public synchronized Duration troubleSince(Instant time) {
        return lastTroubleEnded.isAfter(time) ? Duration.between(time, lastTroubleEnded) : Duration.ZERO;
    }
}
