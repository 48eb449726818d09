package dev.quorumgate.cluster.reports;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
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
    private static final long UNREACHABLE_TIMEOUT_MILLIS = 30;

    private final ClusterView.ReportFetcher fetcher;
    private final Map<NodeId, Throwable> lastFailures = new ConcurrentHashMap<>();

    public MemberReportCollector(ClusterView.ReportFetcher fetcher) {
        this.fetcher = fetcher;
    }

    /** Collects the status reports of the given members. The future never fails, and any thread may complete it. */
    public CompletableFuture<ClusterView> collect(ClusterConfiguration members) {
        lastFailures.keySet().removeIf(id -> !members.hasMember(id));
        return ClusterView.collect(members, this::fetchReport, TIMEOUT);
    }

    private CompletableFuture<NodeReport> fetchReport(Member member, Duration timeout) {
        Throwable lastFailure = lastFailures.get(member.id());
        CompletableFuture<NodeReport> response = fetcher.fetch(member, timeout).whenComplete((report, failure) -> {
            if (failure == null) {
                lastFailures.remove(member.id());
            } else {
                lastFailures.put(member.id(), failure);
            }
        });
        return lastFailure == null
                ? response
                : response.copy()
                        .orTimeout(UNREACHABLE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .exceptionallyCompose(ignored -> CompletableFuture.failedFuture(lastFailure));
    }
}
