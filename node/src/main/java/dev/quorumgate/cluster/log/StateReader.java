package dev.quorumgate.cluster.log;

import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Provides views. Thread-safe. */
public interface StateReader {
    /**
     * Returns a view with every write that any node acknowledged before this call.
     *
     * @return the view, or a {@link ReadUnavailableException} if that could not be confirmed in time. Any thread may complete it
     */
    CompletableFuture<StateView> linearizable();

    /** Returns the time since the latest confirmed read began; empty if there was none. */
    Optional<Duration> sinceConfirmed();

    /** Returns the latest view of this node, however old it is. */
    StateView latest();
}
