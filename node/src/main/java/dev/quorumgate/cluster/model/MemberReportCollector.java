package dev.quorumgate.cluster.model;

import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Collects the status reports of all members for interactive clients such as the web UI. An unresponsive member delays
 * only the first collection: later collections still query the member, but wait only briefly until it has responded
 * again. Thread-safe.
 */
public final class MemberReportCollector {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long SILENT_TIMEOUT_MILLIS = 30;

    private final ClusterView.Asking asking;
    private final Map<NodeId, Throwable> silent = new ConcurrentHashMap<>();

    public MemberReportCollector(ClusterView.Asking asking) {
        this.asking = asking;
    }

    /** Collects the status reports of the given members. The future never fails, and any thread may complete it. */
    public CompletableFuture<ClusterView> of(ClusterConfiguration members) {
        silent.keySet().removeIf(id -> !members.has(id));
        return ClusterView.gather(members, this::ask, TIMEOUT);
    }

    private CompletableFuture<NodeReport> ask(Member member, Duration timeout) {
        Throwable before = silent.get(member.id());
        CompletableFuture<NodeReport> response = asking.ask(member, timeout).whenComplete((report, failure) -> {
            if (failure == null) {
                silent.remove(member.id());
            } else {
                silent.put(member.id(), failure);
            }
        });
        return before == null
                ? response
                : response.copy()
                        .orTimeout(SILENT_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .exceptionallyCompose(any -> CompletableFuture.failedFuture(before));
    }
}
