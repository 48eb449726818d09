package dev.quorumgate.http;

import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.telemetry.Readiness;
import dev.quorumgate.http.auth.MembershipHeaders;
import dev.quorumgate.http.server.PlainResponse;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.view.StateView;
import io.javalin.http.Context;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Serves the health, readiness and leader endpoints for load balancers and orchestrators. */
final class HealthRoutes {
    /** How long a check waits for a quorum. The timeout is short, because load balancers do not wait long. */
    private static final long TIMEOUT_MILLIS = 1000;
    /** The maximum extra time allowed for slow reads. Load balancers must still detect a partitioned node quickly. */
    private static final long SLOWNESS_MILLIS_MAX = 2500;

    private static final Optional<String> NOT_CURRENT =
            Optional.of("no majority has confirmed within " + TIMEOUT_MILLIS + " ms that this node is up to date");

    /** The start time and duration of a linearizable read that a quorum has confirmed. */
    private record Read(long begunNanos, long tookNanos) {}

    private volatile Optional<Read> latestRead = Optional.empty();
    private final Readiness readiness;
    private final StateReader reader;
    private final Supplier<CompletableFuture<Boolean>> confirmsLeadership;
    private final MembershipHeaders membership;

    /**
     * Creates the routes.
     *
     * @param confirmsLeadership asks a quorum to confirm that this node is the leader
     */
    HealthRoutes(
            Readiness readiness,
            StateReader reader,
            Supplier<CompletableFuture<Boolean>> confirmsLeadership,
            MembershipHeaders membership) {
        this.membership = membership;
        this.readiness = readiness;
        this.reader = reader;
        this.confirmsLeadership = confirmsLeadership;
    }

    /**
     * Responds with 200 while this node is healthy, even without a quorum. With {@code ?scope=process}, for liveness
     * probes, only process failures count, because a restart neither frees disk space nor elects a leader.
     */
    void healthy(Context ctx) {
        boolean isOnlyTheProcess = "scope=process".equals(ctx.queryString());
        answer(ctx, isOnlyTheProcess ? readiness.brokenBecause() : readiness.unhealthyBecause());
    }

    /**
     * Responds with 200 if a quorum has just confirmed the leader, and this node has caught up and is not shutting
     * down.
     */
    void ready(Context ctx) {
        membership.identify(ctx);
        answerIfReady(ctx, this::notCurrentBecause);
    }

    /** Responds with 200 on the leader only. */
    void leader(Context ctx) {
        answerIfReady(ctx, this::notLeaderBecause);
    }

    private void answerIfReady(Context ctx, Supplier<CompletableFuture<Optional<String>>> problem) {
        Optional<String> unready = readiness.unreadyBecause();
        if (unready.isPresent()) {
            answer(ctx, unready);
        } else {
            ctx.future(() -> problem.get().thenAcceptAsync(known -> answer(ctx, known), Requests.pool(ctx)));
        }
    }

    private CompletableFuture<Optional<String>> notCurrentBecause() {
        long begun = System.nanoTime();
        CompletableFuture<StateView> reading = reader.linearizable();
        Futures.whenDone(reading, (groups, failure) -> {
            if (failure == null) {
                latestRead = Optional.of(new Read(begun, System.nanoTime() - begun));
            }
        });
        return reading.thenApply(groups -> Optional.<String>empty())
                .completeOnTimeout(NOT_CURRENT, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> Optional.of(reason(failure)))
                .thenApply(
                        reason -> reason.equals(NOT_CURRENT) && isSlowAndCurrent() ? Optional.<String>empty() : reason);
    }

    /**
     * Returns whether the last confirmed read is as recent as this node's read latency allows. Without this allowance,
     * readiness would flap on a slow link or disk.
     */
    private boolean isSlowAndCurrent() {
        return latestRead
                .filter(read -> System.nanoTime() - read.begunNanos
                        <= TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS)
                                + Math.min(2 * read.tookNanos, TimeUnit.MILLISECONDS.toNanos(SLOWNESS_MILLIS_MAX)))
                .isPresent();
    }

    private CompletableFuture<Optional<String>> notLeaderBecause() {
        return confirmsLeadership
                .get()
                .thenApply(leads -> leads ? Optional.<String>empty() : Optional.of("this node is not the leader"))
                .completeOnTimeout(
                        Optional.of("no majority has confirmed within " + TIMEOUT_MILLIS
                                + " ms that this node is the leader"),
                        TIMEOUT_MILLIS,
                        TimeUnit.MILLISECONDS)
                .exceptionally(failure -> Optional.of(reason(failure)));
    }

    private static String reason(Throwable failure) {
        return String.valueOf(Futures.cause(failure).getMessage());
    }

    private static void answer(Context ctx, Optional<String> problem) {
        if (problem.isPresent()) {
            PlainResponse.error(ctx, 503, problem.get());
        } else {
            PlainResponse.text(ctx, 200, "OK");
        }
    }
}
