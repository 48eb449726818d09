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
    private static final long KEPT_NANOS = Duration.ofMinutes(1).toNanos();

    private volatile @Nullable Kept kept;

    private record Kept(StateView view, long sinceNanos) {}

    void set(StateView view) {
        kept = new Kept(view, System.nanoTime());
    }

    /** Returns the state view as of the last barrier entry, or empty if no barrier was applied recently. */
    public Optional<StateView> get() {
        return Optional.ofNullable(kept).map(Kept::view);
    }

    public void forget() {
        kept = null;
    }

    public void forgetOld() {
        Kept now = kept;
        if (now != null && System.nanoTime() - now.sinceNanos > KEPT_NANOS) {
            kept = null;
        }
    }
}
