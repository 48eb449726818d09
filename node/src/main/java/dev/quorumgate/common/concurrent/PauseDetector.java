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

    private static final PauseDetector INSTANCE = createAndStart();

    private final Supplier<SuspendAwareInstant> clock;
    private SuspendAwareInstant lastCheck;
    private @Nullable SuspendAwareInstant lastPauseEnd;

    /** Creates a detector without a background thread, which reads the clock only when queried. */
    public PauseDetector(Supplier<SuspendAwareInstant> clock) {
        this.clock = clock;
        this.lastCheck = clock.get();
    }

    private static PauseDetector createAndStart() {
        PauseDetector detector = new PauseDetector(SuspendAwareInstant::now);
        new SingleThreadExecutor("pause-watch").schedulePeriodically(CHECK_MILLIS, detector::checkForPause);
        return detector;
    }

    /** Returns the shared detector, which checks periodically for the lifetime of the process. */
    public static PauseDetector ofThisProcess() {
        return INSTANCE;
    }

    /**
     * Returns whether a pause ended within the given time before now. Reads the clock first, so the result is correct
     * immediately after a pause.
     */
    public synchronized boolean wasPausedWithin(Duration window) {
        SuspendAwareInstant now = checkForPause();
        return lastPauseEnd != null && lastPauseEnd.until(now).compareTo(window) <= 0;
    }

    private synchronized SuspendAwareInstant checkForPause() {
        SuspendAwareInstant now = clock.get();
        if (lastCheck.until(now).compareTo(PAUSE_MIN) > 0) {
            lastPauseEnd = now;
        }
        lastCheck = now;
        return now;
    }
}
