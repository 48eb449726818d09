package dev.quorumgate.cluster.reports;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.concurrent.Futures;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Polls all other members for their status reports, and records the results. Every node polls, so that it knows its
 * peers' health and addresses before it needs them, and so that a node that has lost its disk learns that it is a
 * member. Runs on the given single-threaded executor.
 */
public final class ReportPoller {
    public static final long PERIOD_MILLIS = 1000;
    private static final Duration TIMEOUT = Duration.ofMillis(900);

    public interface Listener {
        /**
         * Handles the current member statuses, before each poll and after each result. Returns whether this node is the
         * leader and is rejecting pushes.
         */
        boolean onStatusUpdate(
                LocalState local, List<MemberStatus> others, Optional<MemberStatus.Response> newResponse);
    }

    private final ClusterPeers peers;
    private final MemberReports reports;
    private final Listener listener;
    private final Clock clock;
    private final Executor thread;
    private boolean rejectsPushes;
    private long polledTerm;

    public ReportPoller(ClusterPeers peers, MemberReports reports, Listener listener, Clock clock, Executor thread) {
        this.peers = peers;
        this.reports = reports;
        this.listener = listener;
        this.clock = clock;
        this.thread = thread;
    }

    /** Starts a poll. Any thread may call this. */
    public void poll() {
        thread.execute(() -> notifyAndPollIfDue(true, Optional.empty()));
    }

    private void notifyAndPollIfDue(boolean isPollDue, Optional<MemberStatus.Response> newResponse) {
        LocalState local = peers.localState();
        reports.retainMembers(local.members());
        List<MemberStatus> others = reports.snapshot(local.members(), local.self());
        boolean wasRejecting = rejectsPushes;
        rejectsPushes = listener.onStatusUpdate(local, others, newResponse);
        // Announce a change immediately: a voter with a full disk stops unless it knows that pushes are rejected.
        if (isPollDue || rejectsPushes != wasRejecting || local.leaderTerm() != polledTerm) {
            polledTerm = local.leaderTerm();
            others.forEach(other -> requestReport(other.member(), other.isVoter() ? local.leaderTerm() : 0));
        }
    }

    private void requestReport(Member member, long term) {
        Instant requestedAt = clock.instant();
        long requestedNanos = reports.nowNanos();
        Futures.whenDone(peers.requestReport(member, rejectsPushes && term > 0, term, TIMEOUT), (report, failure) -> {
            Optional<MemberStatus.Response> response = Optional.ofNullable(report)
                    .map(each -> new MemberStatus.Response(each, requestedAt, requestedNanos, reports.nowNanos()));
            // Record on the callback thread, because the poller's thread may be blocked in Ratis.
            response.ifPresentOrElse(
                    each -> reports.recordResponse(member.id(), each),
                    () -> reports.recordFailedRequest(member.id(), requestedNanos));
            thread.execute(() -> notifyAndPollIfDue(false, response));
        });
    }
}
