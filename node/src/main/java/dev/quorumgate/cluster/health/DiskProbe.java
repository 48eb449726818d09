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
 * Opens, writes and syncs a small file next to the Raft log once per second. The node thereby detects a failing disk or
 * a lack of file descriptors before the next push, and detects recovery without writing to the log. Must be called from
 * a single thread; the I/O runs on a background thread.
 */
final class DiskProbe implements Closeable {
    private static final String FILE = "disk-probe";

    /** The free space below which write failures are ignored, because a full disk has a separate alarm and policy. */
    private static final long FULL_BYTES = 4 << 20;

    private final SingleThreadExecutor thread = new SingleThreadExecutor("disk-probe");
    private volatile boolean isWriting;
    private volatile Optional<String> failure = Optional.empty();
    private volatile long latencyNanos;
    private long ticksSinceStart;
    private long currentWriteTicks;
    private long lastWriteTicks;

    /**
     * Starts a probe write if one is due. Returns the duration of the last write, or of the current write if that is
     * already longer.
     */
    Duration tick(Path directory) {
        ticksSinceStart++;
        if (isWriting) {
            currentWriteTicks++;
        } else {
            lastWriteTicks = currentWriteTicks;
            if (ticksSinceStart >= TickClock.PER_SECOND) {
                ticksSinceStart = 0;
                currentWriteTicks = 0;
                isWriting = true;
                thread.run(() -> writeProbeFile(directory));
            }
        }
        return Duration.ofMillis(Math.max(lastWriteTicks, currentWriteTicks) * TickClock.MILLIS);
    }

    /**
     * Returns the smoothed write latency. The value rises immediately and falls gradually, so that one fast write does
     * not make an erratic disk look fast.
     */
    Duration latency() {
        return Duration.ofNanos(latencyNanos);
    }

    /** Returns why the last probe write failed, or empty if it succeeded or the disk is full. */
    Optional<String> failure() {
        return failure;
    }

    private void writeProbeFile(Path directory) {
        long startNanos = System.nanoTime();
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
            long elapsedNanos = System.nanoTime() - startNanos;
            long previousNanos = latencyNanos;
            latencyNanos = Math.max(elapsedNanos, (previousNanos + elapsedNanos) / 2);
            isWriting = false;
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
