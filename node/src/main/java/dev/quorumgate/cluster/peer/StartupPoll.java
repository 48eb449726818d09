package dev.quorumgate.cluster.peer;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.concurrent.Futures;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Sends one request to the other members before Raft starts, without letting unreachable members block startup. */
final class StartupPoll {
    /**
     * The time to wait for the first response. A powered-off machine does not refuse connections, so it takes the full
     * timeout unless another member responds.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Duration OTHER_RESPONSES_TIMEOUT = Duration.ofMillis(300);

    private StartupPoll() {}

    /** Sends the requests in parallel, and returns the responses that arrive in time, in the order of the members. */
    static <T> Map<Member, T> ask(List<Member> members, Function<Member, CompletableFuture<T>> send)
            throws InterruptedException {
        Map<Member, CompletableFuture<T>> pending = new LinkedHashMap<>();
        members.forEach(member -> pending.put(member, send.apply(member)));
        CompletableFuture<Void> allDone =
                CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new));
        CompletableFuture<Boolean> firstResponse = new CompletableFuture<>();
        for (CompletableFuture<T> future : pending.values()) {
            Futures.whenDone(future, (response, failure) -> {
                if (response != null) {
                    firstResponse.complete(true);
                }
            });
        }
        Futures.whenDone(allDone, (ignored, failure) -> firstResponse.complete(false));
        awaitQuietly(firstResponse, TIMEOUT);
        awaitQuietly(allDone, OTHER_RESPONSES_TIMEOUT);

        Map<Member, T> responses = new LinkedHashMap<>();
        pending.forEach((member, future) -> {
            if (future.isDone() && !future.isCompletedExceptionally()) {
                responses.put(member, future.join());
            }
        });
        return responses;
    }

    private static void awaitQuietly(CompletableFuture<?> future, Duration timeout) throws InterruptedException {
        try {
            future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The caller gets no response from this member.
        }
    }
}
