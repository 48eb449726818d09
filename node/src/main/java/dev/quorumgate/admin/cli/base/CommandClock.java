package dev.quorumgate.admin.cli.base;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The monotonic clock of a command's timeouts. It stops while the command waits for a pager or another local process,
 * so that a timeout covers only the cluster's time. Thread-safe.
 */
public final class CommandClock {
    private static int waitCount;
    private static long stoppedAtNanos;
    private static long stoppedNanos;

    /** A read or write that may block on a local process. */
    public interface LocalIo<T> {
        T run() throws IOException;
    }

    private CommandClock() {}

    static synchronized long nanoTime() {
        return (waitCount > 0 ? stoppedAtNanos : System.nanoTime()) - stoppedNanos;
    }

    /** Sleeps until the clock has reached the deadline, which may move in the meantime. */
    static void sleepUntil(LongSupplier deadlineNanos) throws InterruptedException {
        for (long left; (left = deadlineNanos.getAsLong() - nanoTime()) > 0; ) {
            Thread.sleep(TimeUnit.NANOSECONDS.toMillis(left) + 1);
        }
    }

    public static <T> T whileStopped(LocalIo<T> action) throws IOException {
        stop();
        try {
            return action.run();
        } finally {
            resume();
        }
    }

    /** Returns a stream that stops the clock during each write. */
    public static OutputStream stoppingFor(OutputStream target) {
        return new FilterOutputStream(target) {
            @Override
            public void write(int b) throws IOException {
                write(new byte[] {(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                whileStopped(() -> {
                    target.write(bytes, offset, length);
                    return length;
                });
            }
        };
    }

    private static synchronized void stop() {
        if (waitCount++ == 0) {
            stoppedAtNanos = System.nanoTime();
        }
    }

    private static synchronized void resume() {
        if (--waitCount == 0) {
            stoppedNanos += System.nanoTime() - stoppedAtNanos;
        }
    }
}
