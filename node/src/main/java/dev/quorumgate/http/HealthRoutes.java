package dev.quorumgate.http;

import dev.quorumgate.cluster.health.Readiness;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.common.concurrent.Futures;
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
    private static final long SLOW_READ_GRACE_MILLIS_MAX = 2500;

    private static final Optional<String> READ_TIMED_OUT =
            Optional.of("no majority has confirmed within " + TIMEOUT_MILLIS + " ms that this node is up to date");

    /** The start time and duration of a linearizable read that a quorum has confirmed. */
    private record ConfirmedRead(long startNanos, long durationNanos) {}

    private volatile Optional<ConfirmedRead> latestRead = Optional.empty();
    private final Readiness readiness;
    private final StateReader reader;
    private final Supplier<CompletableFuture<Boolean>> leadershipCheck;
    private final MembershipHeaders membership;

    /**
     * Creates the routes.
     *
     * @param leadershipCheck asks a quorum to confirm that this node is the leader
     */
    HealthRoutes(
            Readiness readiness,
            StateReader reader,
            Supplier<CompletableFuture<Boolean>> leadershipCheck,
            MembershipHeaders membership) {
        this.membership = membership;
        this.readiness = readiness;
        this.reader = reader;
        this.leadershipCheck = leadershipCheck;
    }

    /**
     * Responds with 200 while this node is healthy, even without a quorum. With {@code ?scope=process}, for liveness
     * probes, only process failures count, because a restart neither frees disk space nor elects a leader.
     */
    void handleHealthCheck(Context ctx) {
        boolean isProcessScope = "scope=process".equals(ctx.queryString());
        respond(ctx, isProcessScope ? readiness.fatalError() : readiness.unhealthyReason());
    }

    /**
     * Responds with 200 if a quorum has just confirmed the leader, and this node has caught up and is not shutting
     * down.
     */
    void handleReadinessCheck(Context ctx) {
        membership.addIdentityHeaders(ctx);
        respondWithReadiness(ctx, this::checkUpToDate);
    }

    /** Responds with 200 on the leader only. */
    void handleLeaderCheck(Context ctx) {
        respondWithReadiness(ctx, this::checkLeadership);
    }

    private void respondWithReadiness(Context ctx, Supplier<CompletableFuture<Optional<String>>> extraCheck) {
        Optional<String> notReadyReason = readiness.notReadyReason();
        if (notReadyReason.isPresent()) {
            respond(ctx, notReadyReason);
        } else {
            ctx.future(
                    () -> extraCheck.get().thenAcceptAsync(result -> respond(ctx, result), Requests.threadPool(ctx)));
        }
    }

    private CompletableFuture<Optional<String>> checkUpToDate() {
        long startNanos = System.nanoTime();
        CompletableFuture<StateView> read = reader.readLinearizable();
        Futures.whenDone(read, (view, failure) -> {
            if (failure == null) {
                latestRead = Optional.of(new ConfirmedRead(startNanos, System.nanoTime() - startNanos));
            }
        });
        return read.thenApply(view -> Optional.<String>empty())
                .completeOnTimeout(READ_TIMED_OUT, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> Optional.of(describeFailure(failure)))
                .thenApply(reason ->
                        reason.equals(READ_TIMED_OUT) && hasRecentConfirmedRead() ? Optional.<String>empty() : reason);
    }

    /**
     * Returns whether the last confirmed read is as recent as this node's read latency allows. Without this allowance,
     * readiness would flap on a slow link or disk.
     */
    private boolean hasRecentConfirmedRead() {
        return latestRead
                .filter(read -> System.nanoTime() - read.startNanos
                        <= TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS)
                                + Math.min(
                                        2 * read.durationNanos,
                                        TimeUnit.MILLISECONDS.toNanos(SLOW_READ_GRACE_MILLIS_MAX)))
                .isPresent();
    }

    private CompletableFuture<Optional<String>> checkLeadership() {
        return leadershipCheck
                .get()
                .thenApply(isLeader -> isLeader ? Optional.<String>empty() : Optional.of("this node is not the leader"))
                .completeOnTimeout(
                        Optional.of("no majority has confirmed within " + TIMEOUT_MILLIS
                                + " ms that this node is the leader"),
                        TIMEOUT_MILLIS,
                        TimeUnit.MILLISECONDS)
                .exceptionally(failure -> Optional.of(describeFailure(failure)));
    }

    private static String describeFailure(Throwable failure) {
        return String.valueOf(Futures.unwrap(failure).getMessage());
    }

    private static void respond(Context ctx, Optional<String> problem) {
        if (problem.isPresent()) {
            PlainResponse.sendError(ctx, 503, problem.get());
        } else {
            PlainResponse.sendText(ctx, 200, "OK");
        }
    }
}
