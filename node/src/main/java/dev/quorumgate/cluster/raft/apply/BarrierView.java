package dev.quorumgate.cluster.raft.apply;

import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The view of this node at the last mark. It shares its structure with later views, so it costs only what has changed since.
 * It is dropped after a while. The apply thread sets it, and any thread may read it.
 */
public final class BarrierView {
    private static final long KEPT_NANOS = Duration.ofMinutes(1).toNanos();

    private volatile @Nullable Kept kept;

    private record Kept(StateView view, long sinceNanos) {}

    void set(StateView view) {
        kept = new Kept(view, System.nanoTime());
    }

    /** The view; empty if there was no mark recently. */
    public Optional<StateView> get() {
        return Optional.ofNullable(kept).map(Kept::view);
    }

    public void forget() {
        kept = null;
    }

    /** Drops an old view. */
    public void forgetOld() {
        Kept now = kept;
        if (now != null && System.nanoTime() - now.sinceNanos > KEPT_NANOS) {
            kept = null;
        }
    }
}
