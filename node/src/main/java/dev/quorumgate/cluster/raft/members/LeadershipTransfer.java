package dev.quorumgate.cluster.raft.members;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NoQuorumException;
import dev.quorumgate.cluster.model.NodeException;
import dev.quorumgate.cluster.model.NotLeaderException;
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
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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

    private static final Duration AT_STOP = Duration.ofSeconds(2);
    private static final Duration NEW_TERM_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The time limit for a transfer. Ratis rejects all writes until the target becomes the leader or the transfer times
     * out.
     */
    private static final Duration WITHOUT_WRITES_MAX = Duration.ofSeconds(3);

    private static final long CHECK_MILLIS = 20;

    private final RaftServer server;
    private final RatisDivision division;
    private final VotingPeriod voting;
    private final ClientId clientId = ClientId.randomId();
    private final SingleThreadExecutor thread = new SingleThreadExecutor("leadership-transfer");

    public LeadershipTransfer(RaftServer server, RatisDivision division, VotingPeriod voting) {
        this.voting = voting;
        this.server = server;
        this.division = division;
    }

    /**
     * Starts a new Raft term, under another leader if possible. Failures are logged.
     *
     * @param isChanging true if a membership change is in progress, during which Ratis rejects a transfer to a specific
     *     member
     */
    public void beginNewTerm(boolean isChanging) {
        boolean mustStepDown = isChanging || division.voters().size() == 1;
        Futures.whenDone(
                mustStepDown ? stepDown(NEW_TERM_TIMEOUT) : transferToNext(NEW_TERM_TIMEOUT), (leader, failure) -> {
                    if (failure != null) {
                        logger.warn("cannot transfer leadership: {}", failure.getMessage());
                    }
                });
    }

    /** Transfers leadership to the most up-to-date voter. The future completes as for {@link #transfer}. */
    private CompletableFuture<Member> transferToNext(Duration timeout) {
        return candidates().stream()
                .findFirst()
                .map(next -> transfer(next, timeout))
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
    public void transferAtStop() {
        for (NodeId next : candidates()) {
            if (!division.isReadyLeader()) {
                return;
            }
            try {
                Member leader = transfer(next, AT_STOP)
                        .get(AT_STOP.toMillis() * 2 + voting.length().toMillis(), TimeUnit.MILLISECONDS);
                logger.info("transferred leadership to {}", leader.name());
            } catch (ExecutionException | TimeoutException e) {
                logger.info("cannot transfer leadership to {}: {}", next.name(), e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    @Override
    public void close() {
        thread.close();
    }

    /** Returns the other voters, ordered by replication lag and then by the time since their last response. */
    private List<NodeId> candidates() {
        List<NodeId> voters = division.voters().stream().map(Member::id).toList();
        return division.followers().stream()
                .sorted(Comparator.comparing(Follower::getLagEntries).thenComparing(Follower::getSilenceMillis))
                .map(follower -> NodeId.of(follower.getPeerId()))
                .filter(voters::contains)
                .toList();
    }

    /**
     * Transfers leadership to a voter.
     *
     * @param to the target voter, or null to step down
     * @return the new leader; completes exceptionally with {@link NotLeaderException}, {@link NoQuorumException} or
     *     {@link NodeException}
     */
    public CompletableFuture<Member> transfer(@Nullable NodeId to, Duration timeout) {
        if (!division.isReadyLeader()) {
            return CompletableFuture.failedFuture(new NotLeaderException("this node is not the leader"));
        }
        if (division.self().equals(to)) {
            return CompletableFuture.completedFuture(division.leader().orElseThrow());
        }
        // A write during a slow election would leave the new leader's log behind, and cause a second election.
        Duration forVotes = voting.length();
        long deadline = System.nanoTime() + timeout.plus(forVotes).toNanos();
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                clientId,
                division.id(),
                division.groupId(),
                CallId.getAndIncrement(),
                to == null ? null : RatisPeers.ratis(to),
                Math.min(timeout.toMillis(), WITHOUT_WRITES_MAX.toMillis()) + forVotes.toMillis());
        CompletableFuture<Member> done = new CompletableFuture<>();
        Futures.whenDone(submit(request), (reply, failure) -> {
            Throwable cause = reply == null ? failure : reply.getException();
            // Ratis sometimes reports a timeout long after the target has become the leader.
            if (cause == null || (to != null && isLeader(to))) {
                awaitLeader(to, deadline, done);
            } else {
                if (to != null && StuckTransferDetector.follows(cause)) {
                    endFailedTransfer(to);
                }
                done.completeExceptionally(exception(Futures.cause(cause)));
            }
        });
        return done;
    }

    /** Steps down, because only an election ends a stuck transfer (see {@link StuckTransferDetector}). */
    private void endFailedTransfer(NodeId to) {
        logger.warn(
                "the transfer of leadership to {} failed; this node steps down, so that a leader is elected again",
                to.name());
        Futures.whenDone(stepDown(WITHOUT_WRITES_MAX), (leader, failure) -> {}); // Housekeeping logs the new leader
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
    private void awaitLeader(@Nullable NodeId wanted, long deadline, CompletableFuture<Member> done) {
        Optional<Member> leader = division.leader();
        if (leader.isPresent() && (wanted == null || isLeader(wanted))) {
            done.complete(leader.get());
        } else if (deadline - System.nanoTime() <= 0
                || !thread.later(CHECK_MILLIS, () -> awaitLeader(wanted, deadline, done))) {
            done.completeExceptionally(new NoQuorumException(
                    "no leader was elected in time", division.voters().size(), List.of()));
        }
    }

    private boolean isLeader(NodeId id) {
        return division.leader().filter(leader -> leader.id().equals(id)).isPresent();
    }

    private static NodeException exception(Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        return cause instanceof org.apache.ratis.protocol.exceptions.NotLeaderException
                        || cause instanceof LeaderNotReadyException
                        || cause instanceof LeaderSteppingDownException
                ? new NotLeaderException(reason)
                : new NodeException(reason);
    }
}
