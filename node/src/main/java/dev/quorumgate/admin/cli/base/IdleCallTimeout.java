package dev.quorumgate.admin.cli.base;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;

/** Cancels a long-running gRPC call that makes no progress within a timeout. */
public final class IdleCallTimeout implements AutoCloseable {
    private final Context.CancellableContext context = Context.current().withCancellation();
    private final Duration timeout;
    private final String stall;
    private final Thread thread;
    private volatile long deadline;
    private volatile boolean broken;

    private IdleCallTimeout(Duration first, Duration timeout, String stall) {
        this.deadline = System.nanoTime() + first.toNanos();
        this.timeout = timeout;
        this.stall = stall;
        this.thread = new Thread(this::watch, "stall-guard");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Starts a thread that enforces the idle timeout.
     *
     * @param first the maximum time until progress is first recorded
     * @param timeout the maximum idle time after progress was recorded
     * @param stall the start of the timeout error message, such as "no data arrived"
     */
    public static IdleCallTimeout of(Duration first, Duration timeout, String stall) {
        return new IdleCallTimeout(first, timeout, stall);
    }

    /** Restarts the idle timer. */
    public void progress() {
        deadline = System.nanoTime() + timeout.toNanos();
    }

    /** An action whose gRPC calls are subject to the idle timeout. */
    public interface Calls {
        void run() throws IOException;
    }

    /**
     * Runs an action, and cancels its gRPC calls if the idle timeout expires.
     *
     * @throws CliException if a call timed out
     */
    public void run(Calls calls) throws IOException {
        Context before = context.attach();
        try {
            calls.run();
        } catch (StatusRuntimeException e) {
            if (broken) {
                throw new CliException(ExitCode.UNKNOWN, stall + " for too long; retry with a longer --timeout");
            }
            throw e;
        } finally {
            context.detach(before);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        context.cancel(null);
    }

    private void watch() {
        try {
            long left = deadline - System.nanoTime();
            while (left > 0) {
                Thread.sleep(Duration.ofNanos(left).toMillis() + 1);
                left = deadline - System.nanoTime();
            }
            broken = true;
            context.cancel(null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // interrupted by close()
        }
    }
}
