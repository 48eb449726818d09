package dev.quorumgate.cluster.peer;

import dev.quorumgate.cluster.model.NodeReport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Provides this node's status report. Thread-safe. */
@FunctionalInterface
public interface ReportSource {
    /**
     * Returns the status report once the given log index is applied or the timeout elapses. Any thread may complete the
     * future.
     */
    CompletableFuture<NodeReport> reportWhenApplied(long appliedIndex, boolean withRefusedPushes, Duration timeout);
}
