package dev.quorumgate.cluster.raft.members;

import dev.quorumgate.cluster.model.ChangeInProgressException;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.cluster.model.Membership.ChangeProgress;
import dev.quorumgate.cluster.model.NodeException;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.cluster.raft.base.PeerLink;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.cluster.raft.ratis.RatisPeers;
import dev.quorumgate.cluster.raft.write.BarrierAppender;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs membership changes, one at a time. Always compares and sets the complete voter and non-voter lists, because
 * the Ratis operation that adds a single member drops all non-voters.
 *
 * <p>A change adds or removes at most one voter, never both. A Ratis leader elected during a change no longer requires
 * the old quorum, which is safe only if the old and new quorums overlap.
 *
 * <p>The defect is in {@code LeaderStateImpl.StartupLogEntry}, which builds the first entry of a term without
 * {@code setOldConf}. For example, leader 1 changes the voters from (1, 2, 3) to (1, 2, 4), and the joint entry reaches
 * nodes 1 and 4. Node 1 is reelected, and writes (1, 2, 4). After a partition, both (1, 4) and (2, 3) are a majority of
 * their own configuration, and commit writes.
 */
public final class RatisMembership implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(RatisMembership.class);

    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(2);
    private static final int NOTIFY_ATTEMPTS = 3;

    private final RaftServer server;
    private final RatisDivision division;
    private final PeerLink link;
    private final BarrierAppender barriers;
    private final ClientId clientId = ClientId.randomId();
    private final SingleThreadExecutor executor = new SingleThreadExecutor("membership");

    private final AtomicReference<@Nullable Change> currentChange = new AtomicReference<>();

    /**
     * A membership change in progress.
     *
     * @param reason the caller's reason for the change
     * @param newMember the new member that must catch up first, if any
     */
    private record Change(String reason, Optional<Member> newMember) {}

    public RatisMembership(RaftServer server, RatisDivision division, PeerLink link, BarrierAppender barriers) {
        this.server = server;
        this.division = division;
        this.link = link;
        this.barriers = barriers;
    }

    public boolean isChangeInProgress() {
        return currentChange.get() != null;
    }

    /** Returns the ID of the member that the current membership change adds, if any. */
    public Optional<NodeId> memberBeingAdded() {
        return Optional.ofNullable(currentChange.get())
                .flatMap(Change::newMember)
                .map(Member::id);
    }

    /**
     * Changes the cluster membership, as specified by
     * {@link dev.quorumgate.cluster.model.Membership#changeConfiguration}.
     */
    public CompletableFuture<Long> change(
            ClusterConfiguration from, ClusterConfiguration to, String reason, Consumer<ChangeProgress> progress) {
        if (!division.isReadyLeader()) {
            return CompletableFuture.failedFuture(new NotLeaderException("this node is not the leader"));
        }
        if (from.countChangedVoters(to) > 1) {
            return CompletableFuture.failedFuture(
                    new NodeException(
                            "more than one voter would change, which could split the cluster; change the voters one at a time"));
        }
        Optional<Member> newMember = findAddedMember(from, to);
        Change conflictingChange = currentChange.compareAndExchange(null, new Change(reason, newMember));
        if (conflictingChange != null) {
            return CompletableFuture.failedFuture(new ChangeInProgressException(
                    "another membership change is in progress: " + conflictingChange.reason));
        }
        logger.info("changing the members: {}", reason);
        CompletableFuture<Long> result = submitChange(from, to);
        Futures.whenDone(result, (index, failure) -> {
            currentChange.set(null);
            if (failure == null) {
                logger.info("changed the members, by log index {}: {}", index, reason);
                notifyRemoved(from, to, index);
            } else {
                logger.warn("cannot change the members ({}): {}", reason, failure.getMessage());
            }
        });
        new CatchUpReporter(division, barriers, executor, from, newMember, progress, result).reportProgress();
        return result;
    }

    @Override
    public void close() {
        executor.close();
    }

    private CompletableFuture<Long> submitChange(ClusterConfiguration from, ClusterConfiguration to) {
        if (!division.isConfigurationStable() || division.members().index() != from.index()) {
            return CompletableFuture.failedFuture(new ChangeInProgressException(
                    "the membership has changed in the meantime; check it and try again"));
        }
        if (to.allMembers().stream().map(Member::name).distinct().count()
                < to.allMembers().size()) {
            // Ratis checks this too late: it would keep the change in progress forever.
            return CompletableFuture.failedFuture(new NodeException("two members would have the same name"));
        }
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(toRaftPeers(from.voters()))
                .setListenersInCurrentConf(toRaftPeers(from.nonVoters()))
                .setServersInNewConf(toRaftPeers(to.voters()))
                .setListenersInNewConf(toRaftPeers(to.nonVoters()))
                .build();
        CompletableFuture<Long> result = new CompletableFuture<>();
        Futures.whenDone(
                sendRequest(new SetConfigurationRequest(
                        clientId, division.id(), division.groupId(), CallId.getAndIncrement(), arguments)),
                (reply, failure) -> {
                    Throwable cause = reply == null ? failure : reply.getException();
                    if (cause == null) {
                        result.complete(division.members().index());
                    } else {
                        result.completeExceptionally(toNodeException(Futures.unwrap(cause), findAddedMember(from, to)));
                    }
                });
        return result;
    }

    private CompletableFuture<RaftClientReply> sendRequest(SetConfigurationRequest request) {
        try {
            return server.setConfigurationAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static NodeException toNodeException(Throwable cause, Optional<Member> newMember) {
        String reason = String.valueOf(cause.getMessage());
        if (cause instanceof ReconfigurationInProgressException) {
            return new ChangeInProgressException("another membership change is not complete yet; try again");
        }
        if (cause instanceof ReconfigurationTimeoutException && newMember.isPresent()) {
            Member member = newMember.get();
            return new MemberUnreachableException(
                    member.name(),
                    member.raftAddress(),
                    "a member that has to receive the log did not respond to the leader for 10 s, so this change was not made; can the leader reach "
                            + member.name() + " at " + member.raftAddress() + ", and are all non-voters responding?");
        }
        return cause instanceof org.apache.ratis.protocol.exceptions.NotLeaderException
                        || cause instanceof LeaderNotReadyException
                        || cause instanceof LeaderSteppingDownException
                ? new NotLeaderException("the leader changed meanwhile")
                : new NodeException(reason);
    }

    /** Notifies removed members, because Ratis stops replicating to them before they can learn of their removal. */
    private void notifyRemoved(ClusterConfiguration from, ClusterConfiguration to, long index) {
        for (Member member : from.allMembers()) {
            if (to.allMembers().stream().noneMatch(other -> other.id().equals(member.id()))) {
                notifyRemoved(member, index, NOTIFY_ATTEMPTS);
            }
        }
    }

    private void notifyRemoved(Member removed, long index, int attemptsLeft) {
        Futures.whenDone(
                link.notifyRemoved(removed, index, division.self().name(), NOTIFY_TIMEOUT), (done, failure) -> {
                    if (failure != null && attemptsLeft > 1) {
                        executor.schedule(
                                NOTIFY_TIMEOUT.toMillis(), () -> notifyRemoved(removed, index, attemptsLeft - 1));
                    }
                });
    }

    private static Optional<Member> findAddedMember(ClusterConfiguration from, ClusterConfiguration to) {
        return to.allMembers().stream()
                .filter(member -> from.allMembers().stream()
                        .noneMatch(existing -> existing.id().equals(member.id())))
                .findFirst();
    }

    private static List<RaftPeer> toRaftPeers(List<Member> members) {
        return members.stream().map(RatisPeers::toRaftPeer).toList();
    }
}
