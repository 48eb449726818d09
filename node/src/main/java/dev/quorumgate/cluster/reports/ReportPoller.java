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
        boolean update(LocalState local, List<MemberStatus> others, Optional<MemberStatus.Response> fresh);
    }

    private final ClusterPeers peers;
    private final MemberReports reports;
    private final Listener listener;
    private final Clock clock;
    private final Executor thread;
    private boolean refusesPushes;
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
        thread.execute(() -> update(true, Optional.empty()));
    }

    private void update(boolean isPollDue, Optional<MemberStatus.Response> fresh) {
        LocalState local = peers.local();
        reports.keepOnly(local.members());
        List<MemberStatus> others = reports.snapshot(local.members(), local.self());
        boolean refusedBefore = refusesPushes;
        refusesPushes = listener.update(local, others, fresh);
        // Announce a change immediately: a voter with a full disk stops unless it knows that pushes are rejected.
        if (isPollDue || refusesPushes != refusedBefore || local.leaderTerm() != polledTerm) {
            polledTerm = local.leaderTerm();
            others.forEach(other -> ask(other.member(), other.isVoter() ? local.leaderTerm() : 0));
        }
    }

    private void ask(Member member, long term) {
        Instant askedAt = clock.instant();
        long askedNanos = reports.now();
        Futures.whenDone(peers.ask(member, refusesPushes && term > 0, term, TIMEOUT), (report, failure) -> {
            Optional<MemberStatus.Response> response = Optional.ofNullable(report)
                    .map(each -> new MemberStatus.Response(each, askedAt, askedNanos, reports.now()));
            // Record on the callback thread, because the poller's thread may be blocked in Ratis.
            response.ifPresentOrElse(
                    each -> reports.answered(member.id(), each), () -> reports.failed(member.id(), askedNanos));
            thread.execute(() -> update(false, response));
        });
    }
}
