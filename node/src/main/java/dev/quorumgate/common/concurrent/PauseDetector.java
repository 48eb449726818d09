package dev.quorumgate.common.concurrent;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects that this process was paused for more than a second, by a signal or because the machine was suspended.
 * Requests that are read right after a pause may have waited in socket buffers throughout, and their senders may have
 * given up. Thread-safe.
 */
public final class PauseDetector {
    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final long CHECK_MILLIS = 250;

    private static final PauseDetector OF_THIS_PROCESS = started();

    private final Supplier<SuspendAwareInstant> clock;
    private SuspendAwareInstant lastLook;
    private @Nullable SuspendAwareInstant end;

    /** Creates a detector without a background thread, which reads the clock only when queried. */
    public PauseDetector(Supplier<SuspendAwareInstant> clock) {
        this.clock = clock;
        this.lastLook = clock.get();
    }

    private static PauseDetector started() {
        PauseDetector watch = new PauseDetector(SuspendAwareInstant::now);
        new SingleThreadExecutor("pause-watch").every(CHECK_MILLIS, watch::check);
        return watch;
    }

    /** Returns the shared detector, which checks periodically for the lifetime of the process. */
    public static PauseDetector ofThisProcess() {
        return OF_THIS_PROCESS;
    }

    /**
     * Returns whether a pause ended within the given time before now. Reads the clock first, so the result is correct
     * immediately after a pause.
     */
    public synchronized boolean endedWithin(Duration time) {
        SuspendAwareInstant now = check();
        return end != null && end.until(now).compareTo(time) <= 0;
    }

    private synchronized SuspendAwareInstant check() {
        SuspendAwareInstant now = clock.get();
        if (lastLook.until(now).compareTo(PAUSE_MIN) > 0) {
            end = now;
        }
        lastLook = now;
        return now;
    }
}
