package dev.quorumgate.cluster.raft.apply;

import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Retains this node's state view as of the last barrier entry (a log entry without commands) for a minute. The view
 * shares structure with later views, so it costs memory only for what has changed since. The apply thread sets the
 * view, and any thread may read it.
 */
public final class BarrierView {
    private static final long RETENTION_NANOS = Duration.ofMinutes(1).toNanos();

    private volatile @Nullable RetainedView retained;

    private record RetainedView(StateView view, long sinceNanos) {}

    void set(StateView view) {
        retained = new RetainedView(view, System.nanoTime());
    }

    /** Returns the state view as of the last barrier entry, or empty if no barrier was applied recently. */
    public Optional<StateView> get() {
        return Optional.ofNullable(retained).map(RetainedView::view);
    }

    public void clear() {
        retained = null;
    }

    public void clearIfExpired() {
        RetainedView current = retained;
        if (current != null && System.nanoTime() - current.sinceNanos > RETENTION_NANOS) {
            retained = null;
        }
    }
}
