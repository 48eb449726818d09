package dev.quorumgate.admin.cli.base;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;

/** Cancels a long-running gRPC call that makes no progress within a timeout. */
public final class IdleCallTimeout implements AutoCloseable {
    private final Context.CancellableContext context = Context.current().withCancellation();
    private final Duration timeout;
    private final String timeoutMessage;
    private final Thread thread;
    private volatile long deadlineNanos;
    private volatile boolean hasTimedOut;

    private IdleCallTimeout(Duration initialTimeout, Duration timeout, String timeoutMessage) {
        this.deadlineNanos = CommandClock.nanoTime() + initialTimeout.toNanos();
        this.timeout = timeout;
        this.timeoutMessage = timeoutMessage;
        this.thread = new Thread(this::cancelWhenIdle, "stall-guard");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Starts a thread that enforces the idle timeout.
     *
     * @param initialTimeout the maximum time until progress is first recorded
     * @param timeout the maximum idle time after progress was recorded
     * @param timeoutMessage the start of the timeout error message, such as "no data arrived"
     */
    public static IdleCallTimeout start(Duration initialTimeout, Duration timeout, String timeoutMessage) {
        return new IdleCallTimeout(initialTimeout, timeout, timeoutMessage);
    }

    /** Restarts the idle timer. */
    public void recordProgress() {
        deadlineNanos = CommandClock.nanoTime() + timeout.toNanos();
    }

    /** An action whose gRPC calls are subject to the idle timeout. */
    public interface RpcAction {
        void run() throws IOException;
    }

    /**
     * Runs an action, and cancels its gRPC calls if the idle timeout expires.
     *
     * @throws CliException if a call timed out
     */
    public void run(RpcAction action) throws IOException {
        Context previous = context.attach();
        try {
            action.run();
        } catch (StatusRuntimeException e) {
            if (hasTimedOut) {
                throw new CliException(
                        ExitCode.UNKNOWN, timeoutMessage + " for too long; retry with a longer --timeout");
            }
            throw e;
        } finally {
            context.detach(previous);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        context.cancel(null);
    }

    private void cancelWhenIdle() {
        try {
            CommandClock.sleepUntil(() -> deadlineNanos);
            hasTimedOut = true;
            context.cancel(null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // interrupted by close()
        }
    }
}
