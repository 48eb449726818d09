package dev.quorumgate.admin.cli.base;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;

/** Cancels a long call when nothing has arrived for some time. */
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
     * Starts to watch.
     *
     * @param first how long the first progress may take
     * @param timeout how long each further progress may take
     * @param stall message for the case that nothing came
     */
    public static IdleCallTimeout of(Duration first, Duration timeout, String stall) {
        return new IdleCallTimeout(first, timeout, stall);
    }

    /** Reports progress. */
    public void progress() {
        deadline = System.nanoTime() + timeout.toNanos();
    }

    /** Calls made in it are guarded. */
    public interface Calls {
        void run() throws IOException;
    }

    /** Makes calls. Fails if they are cancelled. */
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
            Thread.currentThread().interrupt(); // the expected end
        }
    }
}
