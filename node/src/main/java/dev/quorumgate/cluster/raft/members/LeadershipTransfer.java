package dev.quorumgate.cluster.raft.members;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NoQuorumException;
import dev.quorumgate.cluster.model.NodeException;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.cluster.model.SuccessorRanking;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.cluster.raft.ratis.RatisPeers;
import dev.quorumgate.cluster.raft.workaround.StuckTransferDetector;
import dev.quorumgate.cluster.raft.workaround.VotingPeriod;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers leadership from this node to another voter. Thread-safe. */
public final class LeadershipTransfer implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(LeadershipTransfer.class);

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration NEW_TERM_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The time limit for a transfer. Ratis rejects all writes until the target becomes the leader or the transfer times
     * out.
     */
    private static final Duration WRITE_PAUSE_MAX = Duration.ofSeconds(3);

    private static final long POLL_MILLIS = 20;

    private final RaftServer server;
    private final RatisDivision division;
    private final VotingPeriod votingPeriod;
    private final Supplier<ClusterView> recentReports;
    private final ClientId clientId = ClientId.randomId();
    private final SingleThreadExecutor executor = new SingleThreadExecutor("leadership-transfer");

    public LeadershipTransfer(
            RaftServer server, RatisDivision division, VotingPeriod votingPeriod, Supplier<ClusterView> recentReports) {
        this.recentReports = recentReports;
        this.votingPeriod = votingPeriod;
        this.server = server;
        this.division = division;
    }

    /**
     * Starts a new Raft term, under another leader if possible. Failures are logged.
     *
     * @param isMembershipChanging true if a membership change is in progress, during which Ratis rejects a transfer to
     *     a specific member
     */
    public void startNewTerm(boolean isMembershipChanging) {
        boolean mustStepDown = isMembershipChanging || division.voters().size() == 1;
        Futures.whenDone(
                mustStepDown ? stepDown(NEW_TERM_TIMEOUT) : transferToBestCandidate(NEW_TERM_TIMEOUT),
                (leader, failure) -> {
                    if (failure != null) {
                        logger.warn("cannot transfer leadership: {}", failure.getMessage());
                    }
                });
    }

    /** Transfers leadership to the best candidate. The future completes as for {@link #transfer}. */
    private CompletableFuture<Member> transferToBestCandidate(Duration timeout) {
        return rankCandidates().stream()
                .findFirst()
                .map(candidate -> transfer(candidate, timeout))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new NodeException("there is no other voter that could become the leader")));
    }

    /**
     * Steps down to force an election, which this node may win again. The future completes as for {@link #transfer}.
     */
    public CompletableFuture<Member> stepDown(Duration timeout) {
        return transfer(null, timeout);
    }

    /**
     * Hands over leadership before shutdown if this node is the leader, trying each voter until a transfer succeeds.
     * Blocks the calling thread.
     */
    public void transferBeforeShutdown() {
        if (!division.isReadyLeader()) {
            return;
        }
        for (NodeId candidate : rankCandidates()) {
            if (!division.isReadyLeader()) {
                return;
            }
            try {
                Member leader = transfer(candidate, SHUTDOWN_TIMEOUT)
                        .get(
                                SHUTDOWN_TIMEOUT.toMillis() * 2
                                        + votingPeriod.duration().toMillis(),
                                TimeUnit.MILLISECONDS);
                logger.info("transferred leadership to {}", leader.name());
            } catch (ExecutionException | TimeoutException e) {
                logger.info("cannot transfer leadership to {}: {}", candidate.name(), e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    @Override
    public void close() {
        executor.close();
    }

    /** Returns the voters to which this leader replicates, best first. Ratis cannot transfer to any other. */
    private List<NodeId> rankCandidates() {
        List<Follower> followers = division.followers();
        return SuccessorRanking.rank(recentReports.get(), division.self(), followers).stream()
                .filter(id -> NodeReport.findFollower(followers, id).isPresent())
                .toList();
    }

    /**
     * Transfers leadership to a voter.
     *
     * @param target the target voter, or null to step down
     * @return the new leader; completes exceptionally with {@link NotLeaderException}, {@link NoQuorumException} or
     *     {@link NodeException}
     */
    public CompletableFuture<Member> transfer(@Nullable NodeId target, Duration timeout) {
        if (!division.isReadyLeader()) {
            return CompletableFuture.failedFuture(new NotLeaderException("this node is not the leader"));
        }
        if (division.self().equals(target)) {
            return CompletableFuture.completedFuture(division.leader().orElseThrow());
        }
        // A write during a slow election would leave the new leader's log behind, and cause a second election.
        Duration votingTime = votingPeriod.duration();
        long deadline = System.nanoTime() + timeout.plus(votingTime).toNanos();
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                clientId,
                division.id(),
                division.groupId(),
                CallId.getAndIncrement(),
                target == null ? null : RatisPeers.toPeerId(target),
                Math.min(timeout.toMillis(), WRITE_PAUSE_MAX.toMillis()) + votingTime.toMillis());
        long requestDeadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.getTimeoutMs());
        CompletableFuture<Member> result = new CompletableFuture<>();
        Futures.whenDone(submit(request), (reply, failure) -> {
            Throwable cause = reply == null ? failure : reply.getException();
            // Ratis sometimes reports a timeout long after the target has become the leader.
            if (cause == null || (target != null && isLeader(target))) {
                awaitLeader(target, deadline, this::noLeaderElected, result);
            } else if (target != null && isPrematureTimeout(cause, requestDeadline)) {
                awaitLeader(target, requestDeadline, () -> toNodeException(Futures.unwrap(cause)), result);
            } else {
                if (target != null && StuckTransferDetector.isStuckAfter(cause)) {
                    abortStuckTransfer(target);
                }
                result.completeExceptionally(toNodeException(Futures.unwrap(cause)));
            }
        });
        return result;
    }

    /**
     * Ratis does not cancel the timer of a completed transfer. That timer can fail a later transfer, although the
     * target then wins the election.
     */
    private static boolean isPrematureTimeout(Throwable failure, long requestDeadline) {
        return System.nanoTime() - requestDeadline < 0
                && String.valueOf(failure.getMessage()).contains("TIMED_OUT");
    }

    /** Steps down, because only an election ends a stuck transfer (see {@link StuckTransferDetector}). */
    private void abortStuckTransfer(NodeId target) {
        logger.warn(
                "the transfer of leadership to {} failed; this node steps down, so that a leader is elected again",
                target.name());
        Futures.whenDone(stepDown(WRITE_PAUSE_MAX), (leader, failure) -> {}); // Housekeeping logs the new leader
    }

    private CompletableFuture<RaftClientReply> submit(TransferLeadershipRequest request) {
        try {
            return server.transferLeadershipAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Polls until this node knows the new leader or the deadline passes. After a step-down, the new leader may be this
     * node.
     */
    private void awaitLeader(
            @Nullable NodeId target, long deadline, Supplier<Exception> failure, CompletableFuture<Member> result) {
        Optional<Member> leader = division.leader();
        if (leader.isPresent() && (target == null || isLeader(target))) {
            result.complete(leader.get());
        } else if (deadline - System.nanoTime() <= 0
                || !executor.schedule(POLL_MILLIS, () -> awaitLeader(target, deadline, failure, result))) {
            result.completeExceptionally(failure.get());
        }
    }

    private NoQuorumException noLeaderElected() {
        return new NoQuorumException(
                "no leader was elected in time", division.voters().size(), List.of());
    }

    private boolean isLeader(NodeId id) {
        return division.leader().filter(leader -> leader.id().equals(id)).isPresent();
    }

    private static NodeException toNodeException(Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        return cause instanceof org.apache.ratis.protocol.exceptions.NotLeaderException
                        || cause instanceof LeaderNotReadyException
                        || cause instanceof LeaderSteppingDownException
                ? new NotLeaderException(reason)
                : new NodeException(reason);
    }
}
