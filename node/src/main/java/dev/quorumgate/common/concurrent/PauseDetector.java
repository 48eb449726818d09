package dev.quorumgate.common.concurrent;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects pauses of this process for longer than a second, by a signal or with the whole machine. Requests that are read
 * right after a pause may have waited in its sockets all that time, and their senders may have given up. Thread-safe.
 */
public final class PauseDetector {
    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final long CHECK_MILLIS = 250;

    private static final PauseDetector OF_THIS_PROCESS = started();

    private final Supplier<SuspendAwareInstant> clock;
    private SuspendAwareInstant lastLook;
    private @Nullable SuspendAwareInstant end;

    /**
     * @param clock returns the current moment; a watch with a given clock checks only when it is asked
     */
    public PauseDetector(Supplier<SuspendAwareInstant> clock) {
        this.clock = clock;
        this.lastLook = clock.get();
    }

    private static PauseDetector started() {
        PauseDetector watch = new PauseDetector(SuspendAwareInstant::now);
        new SingleThreadExecutor("pause-watch").every(CHECK_MILLIS, watch::check);
        return watch;
    }

    /** The watch that checks regularly for as long as the process runs. */
    public static PauseDetector ofThisProcess() {
        return OF_THIS_PROCESS;
    }

    /** Whether a pause ended within this time. This call also checks, so the result is right immediately after a pause. */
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
