package dev.quorumgate.cluster.raft.members;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.base.PeerLink;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.proto.peer.IsMemberReply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects that this node was removed from the cluster. Ratis does not report removals: a removed voter finds out only
 * when it requests votes, a non-voter never does, and a removed leader just stops. The leader therefore notifies a
 * removed member, and a node polls the other members when it loses contact with the leader or when Ratis stops. Only
 * responses based on a committed configuration count.
 */
public final class RemovalDetector implements NodeFaults {
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);
    /**
     * How many times the other members are polled to confirm a removal notification before the notification is ignored.
     */
    private static final int POLLS_AFTER_NOTICE = 30;

    /** How many times the other members are polled to find out whether Ratis stopped because of a removal. */
    private static final int POLLS_AFTER_STOP = 4;

    private static final Duration POLL_DELAY_AFTER_STOP = Duration.ofMillis(500);

    private final String clusterId;
    private final Path storage;
    private final PeerLink link;
    private final NodeFaults faults;
    private final AtomicReference<@Nullable RatisDivision> division = new AtomicReference<>();
    private final AtomicBoolean isPolling = new AtomicBoolean();
    private final AtomicBoolean isReported = new AtomicBoolean();
    private volatile boolean hasBeenMember;
    private volatile String removedBy = "";
    private final AtomicInteger pollsLeft = new AtomicInteger();
    private long leaderContactNanos = System.nanoTime();

    /**
     * Creates the detector.
     *
     * @param faults receives a confirmed removal, and all other faults reported to the detector
     */
    public RemovalDetector(String clusterId, RaftSettings settings, PeerLink link, NodeFaults faults) {
        this.clusterId = clusterId;
        this.storage = settings.storage();
        this.hasBeenMember = settings.joinState() == RaftSettings.JoinState.MEMBER;
        this.link = link;
        this.faults = faults;
    }

    /** Starts monitoring for a removal. Call once Ratis is running. */
    public void start(RatisDivision startedDivision) {
        division.set(startedDivision);
    }

    /**
     * Polls the other members if the leader is unresponsive or a removal notification is unconfirmed. Call about once a
     * second, from a single thread.
     */
    public void checkForRemoval() {
        RatisDivision currentDivision = division.get();
        hasBeenMember |= currentDivision != null && currentDivision.isMember();
        if (currentDivision == null || hasLeaderContact(currentDivision)) {
            leaderContactNanos = System.nanoTime();
        }
        if (pollsLeft.get() > 0 || System.nanoTime() - leaderContactNanos >= LEADER_TIMEOUT.toNanos()) {
            pollMembers();
        }
    }

    /**
     * Returns whether this node has heard from the leader recently. Knowing a leader is not enough, because a non-voter
     * keeps its last leader even if that leader is unresponsive.
     */
    private static boolean hasLeaderContact(RatisDivision division) {
        return division.timeSinceLeaderContact()
                .filter(elapsed -> elapsed.compareTo(LEADER_TIMEOUT) < 0)
                .isPresent();
    }

    /** Handles a notification that this node was removed, by asking the other members for confirmation. */
    public void onRemovalNotice(String leaderName) {
        removedBy = leaderName;
        pollsLeft.set(POLLS_AFTER_NOTICE);
        pollMembers();
    }

    private void pollMembers() {
        if (isPolling.compareAndSet(false, true)) {
            pollsLeft.updateAndGet(left -> Math.max(0, left - 1));
            Futures.whenDone(findRemovalIndex(), (index, failure) -> {
                isPolling.set(false);
                if (index != null && index.isPresent()) {
                    reportRemoval(index.get());
                }
            });
        }
    }

    /**
     * Forwards a fault, after checking whether a removal caused Ratis to stop. Ratis also stops for an uncommitted
     * removal, so another member must confirm the removal. Without confirmation, the node asks again at its next
     * startup.
     */
    @Override
    public void report(Fault fault, String detail) {
        if (fault != Fault.RAFT_STOPPED && fault != Fault.REMOVED) {
            faults.report(fault, detail);
        } else {
            reportStopCause(detail, POLLS_AFTER_STOP);
        }
    }

    private void reportStopCause(String detail, int attemptsLeft) {
        Futures.whenDone(findRemovalIndex(), (index, failure) -> {
            if (index != null && index.isPresent()) {
                reportRemoval(index.get());
            } else if (attemptsLeft > 1) {
                Futures.whenDone(
                        new CompletableFuture<Boolean>()
                                .completeOnTimeout(true, POLL_DELAY_AFTER_STOP.toMillis(), TimeUnit.MILLISECONDS),
                        (done, unused) -> reportStopCause(detail, attemptsLeft - 1));
            } else if (!isReported.get()) {
                faults.report(Fault.RAFT_STOPPED, detail);
            }
        });
    }

    private void reportRemoval(long index) {
        if (!isReported.compareAndSet(false, true)) {
            return;
        }
        RatisDivision currentDivision = division.get();
        String nameClause =
                currentDivision == null ? "" : ", " + currentDivision.self().name() + ",";
        faults.report(
                Fault.REMOVED,
                "this node" + nameClause + " was removed from cluster " + clusterId + " at log index " + index
                        + (removedBy.isEmpty() ? "" : " by " + removedBy) + "; its data in '" + storage
                        + "' is kept. To rejoin, give it an empty --storage.path and start it with --cluster.join=HOST:ADMINPORT of a member");
    }

    /**
     * Looks up the log index of a later committed configuration that excludes this node. The result is empty if no
     * removal is confirmed.
     */
    private CompletableFuture<Optional<Long>> findRemovalIndex() {
        RatisDivision currentDivision = division.get();
        if (currentDivision == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        ClusterConfiguration configuration = currentDivision.members();
        boolean isIncluded = configuration.hasMember(currentDivision.self());
        if (!hasBeenMember) {
            return CompletableFuture.completedFuture(Optional.empty()); // the other members do not know this node yet
        }
        if (!isIncluded && configuration.index() <= currentDivision.commitIndex()) {
            return CompletableFuture.completedFuture(Optional.of(configuration.index()));
        }
        List<CompletableFuture<Optional<Long>>> responses = Stream.concat(
                        currentDivision.previousVoters().stream(), configuration.allMembers().stream())
                .filter(peer -> !peer.id().equals(currentDivision.self()))
                .distinct()
                .map(peer -> link.isMember(peer, currentDivision.self(), POLL_TIMEOUT)
                        .thenApply(reply -> toRemovalIndex(reply, configuration.index()))
                        .exceptionally(failure -> Optional.empty()))
                .toList();
        return CompletableFuture.allOf(responses.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> responses.stream()
                        .map(CompletableFuture::join)
                        .flatMap(Optional::stream)
                        .findFirst());
    }

    private static Optional<Long> toRemovalIndex(IsMemberReply reply, long localIndex) {
        return !reply.getMember() && reply.getConfigurationIndex() >= localIndex
                ? Optional.of(reply.getConfigurationIndex())
                : Optional.empty();
    }
}
