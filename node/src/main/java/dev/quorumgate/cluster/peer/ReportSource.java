package dev.quorumgate.cluster.peer;

import dev.quorumgate.cluster.model.NodeReport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Provides the report of this node. Thread-safe. */
@FunctionalInterface
public interface ReportSource {
    /** The report, when a log index is applied or the time is up. Completes on any thread. */
    CompletableFuture<NodeReport> at(long appliedIndex, boolean withRefusedPushes, Duration timeout);
}
