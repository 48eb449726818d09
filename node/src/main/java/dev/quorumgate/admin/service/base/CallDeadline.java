package dev.quorumgate.admin.service.base;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The server-side deadline of an admin RPC. It expires shortly before the client's deadline, so that the response
 * reaches the client in time.
 */
public final class CallDeadline {
    private static final Duration RESPONSE_MARGIN = Duration.ofMillis(150);

    private final Deadline deadline;

    private CallDeadline(Deadline deadline) {
        this.deadline = deadline;
    }

    /** Returns the deadline of the RPC in the current gRPC context. */
    public static CallDeadline ofCurrentCall() {
        Deadline deadline = Context.current().getDeadline();
        if (deadline == null) {
            throw new IllegalStateException("a call without a deadline");
        }
        return new CallDeadline(deadline.offset(-RESPONSE_MARGIN.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Returns a deadline for work that no RPC has requested. */
    public static CallDeadline after(Duration timeout) {
        return new CallDeadline(Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** Returns the remaining time, or zero if the deadline has expired. */
    public Duration remaining() {
        return Duration.ofNanos(Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    }

    public boolean isExpired() {
        return deadline.isExpired();
    }

    /** Returns the remaining time, capped at the given limit. */
    public Duration remainingAtMost(Duration limit) {
        Duration remaining = remaining();
        return remaining.compareTo(limit) < 0 ? remaining : limit;
    }

    /**
     * Returns the timeout for a call to another node. The timeout is slightly shorter than the remaining time, so that
     * the other node's error message arrives in time.
     */
    public Duration remoteCallTimeout() {
        return remaining().multipliedBy(9).dividedBy(10);
    }

    /** Waits for the future until the deadline. Returns its result, or throws the cause of its failure. */
    public <T> T await(CompletableFuture<T> future) throws Exception {
        try {
            return future.get(remaining().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw (Exception) new TimeoutException("the deadline was exceeded").initCause(e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        }
    }
}
