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
 */
public final class RatisMembership implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(RatisMembership.class);

    private static final Duration NOTICE_TIMEOUT = Duration.ofSeconds(2);
    private static final int NOTICES = 3;

    private final RaftServer server;
    private final RatisDivision division;
    private final PeerLink link;
    private final BarrierAppender markers;
    private final ClientId clientId = ClientId.randomId();
    private final SingleThreadExecutor thread = new SingleThreadExecutor("membership");

    private final AtomicReference<@Nullable Change> underWay = new AtomicReference<>();

    /**
     * A membership change in progress.
     *
     * @param why the caller's reason for the change
     * @param added the new member that must catch up first, if any
     */
    private record Change(String why, Optional<Member> added) {}

    public RatisMembership(RaftServer server, RatisDivision division, PeerLink link, BarrierAppender markers) {
        this.server = server;
        this.division = division;
        this.link = link;
        this.markers = markers;
    }

    public boolean isUnderWay() {
        return underWay.get() != null;
    }

    /** Returns the ID of the member that the current membership change adds, if any. */
    public Optional<NodeId> beingAdded() {
        return Optional.ofNullable(underWay.get()).flatMap(Change::added).map(Member::id);
    }

    /** Changes the cluster membership, as specified by {@link dev.quorumgate.cluster.model.Membership#change}. */
    public CompletableFuture<Long> change(
            ClusterConfiguration from, ClusterConfiguration to, String why, Consumer<ChangeProgress> progress) {
        if (!division.isReadyLeader()) {
            return CompletableFuture.failedFuture(new NotLeaderException("this node is not the leader"));
        }
        if (from.votersThatDiffer(to) > 1) {
            return CompletableFuture.failedFuture(
                    new NodeException(
                            "more than one voter would change, which could split the cluster; change the voters one at a time"));
        }
        Optional<Member> added = added(from, to);
        Change other = underWay.compareAndExchange(null, new Change(why, added));
        if (other != null) {
            return CompletableFuture.failedFuture(
                    new ChangeInProgressException("another membership change is in progress: " + other.why));
        }
        logger.info("changing the members: {}", why);
        CompletableFuture<Long> changed = submit(from, to);
        Futures.whenDone(changed, (index, failure) -> {
            underWay.set(null);
            if (failure == null) {
                logger.info("changed the members, by log index {}: {}", index, why);
                notifyRemoved(from, to, index);
            } else {
                logger.warn("cannot change the members ({}): {}", why, failure.getMessage());
            }
        });
        new CatchUpReporter(division, markers, thread, from, added, progress, changed).reportProgress();
        return changed;
    }

    @Override
    public void close() {
        thread.close();
    }

    private CompletableFuture<Long> submit(ClusterConfiguration from, ClusterConfiguration to) {
        if (!division.isStable() || division.members().index() != from.index()) {
            return CompletableFuture.failedFuture(new ChangeInProgressException(
                    "the membership has changed in the meantime; check it and try again"));
        }
        if (to.all().stream().map(Member::name).distinct().count() < to.all().size()) {
            // Ratis checks this too late: it would keep the change in progress forever.
            return CompletableFuture.failedFuture(new NodeException("two members would have the same name"));
        }
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(ratis(from.voters()))
                .setListenersInCurrentConf(ratis(from.nonVoters()))
                .setServersInNewConf(ratis(to.voters()))
                .setListenersInNewConf(ratis(to.nonVoters()))
                .build();
        CompletableFuture<Long> changed = new CompletableFuture<>();
        Futures.whenDone(
                send(new SetConfigurationRequest(
                        clientId, division.id(), division.groupId(), CallId.getAndIncrement(), arguments)),
                (reply, failure) -> {
                    Throwable cause = reply == null ? failure : reply.getException();
                    if (cause == null) {
                        changed.complete(division.members().index());
                    } else {
                        changed.completeExceptionally(exception(Futures.cause(cause), added(from, to)));
                    }
                });
        return changed;
    }

    private CompletableFuture<RaftClientReply> send(SetConfigurationRequest request) {
        try {
            return server.setConfigurationAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static NodeException exception(Throwable cause, Optional<Member> added) {
        String reason = String.valueOf(cause.getMessage());
        if (cause instanceof ReconfigurationInProgressException) {
            return new ChangeInProgressException("another membership change is not complete yet; try again");
        }
        if (cause instanceof ReconfigurationTimeoutException && added.isPresent()) {
            Member member = added.get();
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
        for (Member member : from.all()) {
            if (to.all().stream().noneMatch(other -> other.id().equals(member.id()))) {
                notifyRemoved(member, index, NOTICES);
            }
        }
    }

    private void notifyRemoved(Member removed, long index, int times) {
        Futures.whenDone(
                link.notifyRemoved(removed, index, division.self().name(), NOTICE_TIMEOUT), (done, failure) -> {
                    if (failure != null && times > 1) {
                        thread.later(NOTICE_TIMEOUT.toMillis(), () -> notifyRemoved(removed, index, times - 1));
                    }
                });
    }

    private static Optional<Member> added(ClusterConfiguration from, ClusterConfiguration to) {
        return to.all().stream()
                .filter(member ->
                        from.all().stream().noneMatch(known -> known.id().equals(member.id())))
                .findFirst();
    }

    private static List<RaftPeer> ratis(List<Member> members) {
        return members.stream().map(RatisPeers::ratis).toList();
    }
}
