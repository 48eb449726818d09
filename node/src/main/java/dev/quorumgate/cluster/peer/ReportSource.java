package dev.quorumgate.cluster.peer;

import dev.quorumgate.cluster.model.NodeReport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Provides this node's status report. Thread-safe. */
@FunctionalInterface
public interface ReportSource {
    /** A list that a report includes only on request, because of its size. */
    enum Attachment {
        NONE,
        REFUSED_PUSHES,
        OUTDATED_LOGINS
    }

    /**
     * Returns the status report once the given log index is applied or the timeout elapses. Any thread may complete the
     * future.
     */
    CompletableFuture<NodeReport> reportWhenApplied(long appliedIndex, Attachment attachment, Duration timeout);
}
