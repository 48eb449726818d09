package dev.quorumgate.admin.service.base;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The time limit of a call. It ends shortly before the client's deadline, so that the client gets the answer in time. */
public final class CallDeadline {
    private static final Duration FOR_THE_RESPONSE = Duration.ofMillis(150);

    private final Deadline deadline;

    private CallDeadline(Deadline deadline) {
        this.deadline = deadline;
    }

    /** The limit of the call in the current context. */
    public static CallDeadline ofCall() {
        Deadline deadline = Context.current().getDeadline();
        if (deadline == null) {
            throw new IllegalStateException("a call without a deadline");
        }
        return new CallDeadline(deadline.offset(-FOR_THE_RESPONSE.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Never negative. */
    public Duration left() {
        return Duration.ofNanos(Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    }

    public boolean isOver() {
        return deadline.isExpired();
    }

    /** The remaining time, but at most {@code most}. */
    public Duration upTo(Duration most) {
        Duration left = left();
        return left.compareTo(most) < 0 ? left : most;
    }

    /** The time limit for another node. It is a little shorter, so that its error message arrives in time. */
    public Duration leftForAnother() {
        return left().multipliedBy(9).dividedBy(10);
    }

    /** Waits for a result, and throws the failure if there is one. */
    public <T> T await(CompletableFuture<T> future) throws Exception {
        try {
            return future.get(left().toNanos(), TimeUnit.NANOSECONDS);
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
