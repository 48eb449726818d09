package dev.quorumgate.cluster.health;

import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.text.FileFailure;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;

/**
 * Opens, writes and syncs a small file beside the log once a second. So a node notices a bad disk or a lack of file descriptors before the next
 * push, and notices the recovery although it writes no log. One thread calls it, and another one waits for the disk.
 */
final class DiskProbe implements Closeable {
    private static final String FILE = "disk-probe";

    /** A full disk has its own alarm and its own rules. */
    private static final long FULL_BYTES = 4 << 20;

    private final SingleThreadExecutor thread = new SingleThreadExecutor("disk-probe");
    private volatile boolean isWriting;
    private volatile Optional<String> failure = Optional.empty();
    private volatile long latencyNanos;
    private long ticksSinceStart;
    private long ticksOfThisWrite;
    private long ticksOfLastWrite;

    /** Returns the time of the last write, or that of the current one if it is longer already. */
    Duration tick(Path directory) {
        ticksSinceStart++;
        if (isWriting) {
            ticksOfThisWrite++;
        } else {
            ticksOfLastWrite = ticksOfThisWrite;
            if (ticksSinceStart >= TickClock.PER_SECOND) {
                ticksSinceStart = 0;
                ticksOfThisWrite = 0;
                isWriting = true;
                thread.run(() -> write(directory));
            }
        }
        return Duration.ofMillis(Math.max(ticksOfLastWrite, ticksOfThisWrite) * TickClock.MILLIS);
    }

    /** The time of a write. It rises at once and falls gradually, so one fast write does not make an erratic disk look fast. */
    Duration latency() {
        return Duration.ofNanos(latencyNanos);
    }

    /** Returns why the last write has failed. */
    Optional<String> failure() {
        return failure;
    }

    private void write(Path directory) {
        long begun = System.nanoTime();
        try (FileChannel file =
                FileChannel.open(directory.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(1));
            file.force(false);
            failure = Optional.empty();
        } catch (IOException e) {
            failure =
                    directory.toFile().getTotalSpace() > 0 && directory.toFile().getUsableSpace() < FULL_BYTES
                            ? Optional.empty()
                            : Optional.of("it cannot write to '" + directory + "': " + FileFailure.describe(e));
        } finally {
            long took = System.nanoTime() - begun;
            long before = latencyNanos;
            latencyNanos = Math.max(took, (before + took) / 2);
            isWriting = false;
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
