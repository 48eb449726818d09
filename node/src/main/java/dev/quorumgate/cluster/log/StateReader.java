package dev.quorumgate.cluster.log;

import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Provides immutable views of the replicated state. Thread-safe. */
public interface StateReader {
    /**
     * Returns a state view that includes every write that any node acknowledged before this call. The future fails with
     * {@link ReadUnavailableException} if no quorum confirms the read in time. Any thread may complete the future.
     */
    CompletableFuture<StateView> readLinearizable();

    /** Returns the time since the start of the latest quorum-confirmed read, or empty if no read has been confirmed. */
    Optional<Duration> timeSinceConfirmedRead();

    /** Returns this node's latest state view, which may be stale. */
    StateView latestView();
}
