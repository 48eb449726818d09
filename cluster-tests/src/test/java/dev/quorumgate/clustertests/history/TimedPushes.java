package dev.quorumgate.clustertests.history;

import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Sends asynchronous pushes to one target, as independent jobs would, and measures their latency. Each push has its own
 * group. Not thread-safe.
 */
public final class TimedPushes {
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(15);

    private final String job;
    private final Gateway target;
    private final List<CompletableFuture<Optional<Response>>> acknowledgements = new ArrayList<>();

    public TimedPushes(String job, Gateway target) {
        this.job = job;
        this.target = target.withTimeout(CLIENT_TIMEOUT);
    }

    public void send() {
        acknowledgements.add(target.pushAsync("/job/" + job + "/instance/" + acknowledgements.size(), "timed 1\n")
                .handle((response, failure) -> Optional.ofNullable(response).filter(each -> each.status() == 200)));
    }

    /** Waits for all responses, and returns the series of the acknowledged pushes. */
    public List<String> awaitAcknowledged() {
        return IntStream.range(0, acknowledgements.size())
                .filter(i -> acknowledgements.get(i).join().isPresent())
                .mapToObj(i -> "timed{instance=\"%d\",job=\"%s\"}".formatted(i, job))
                .toList();
    }

    public int awaitFailureCount() {
        return acknowledgements.size() - awaitAcknowledged().size();
    }

    public String awaitSummary() {
        long maxLatencyMillis = acknowledgements.stream()
                .flatMap(each -> each.join().stream())
                .mapToLong(response -> response.latency().toMillis())
                .max()
                .orElse(0);
        return "%s %d/%d (%d ms)".formatted(job, awaitAcknowledged().size(), acknowledgements.size(), maxLatencyMillis);
    }
}
