package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.cluster.model.FencingState;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.base.PeerLink;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.codec.Proposal;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers batches from the {@link Batcher} to the leader's {@link EntryAppender}: in-process, over the network, or
 * relayed by another member if only this node cannot reach the leader. Called on the batcher's thread.
 */
@SuppressWarnings("CollectionUndefinedEquality") // compares futures by identity
public final class ProposalForwarder implements Batcher.Sender {
    /**
     * The delay before relaying again after a relay member could not reach the leader either, as during an election.
     */
    private static final Duration RELAY_PAUSE = Duration.ofMillis(250);

    /** The timeout of the probe that checks whether a relay member is reachable. */
    private static final Duration GREETING = Duration.ofSeconds(1);

    private final PeerLink link;
    private final Supplier<String> whyNotStarted;
    private final Supplier<StateView> latest;
    private final Supplier<FencingState> participation;

    /** Null until Raft has started. */
    private volatile @Nullable Local local;

    /**
     * The attempts in flight to other nodes, each mapped to the leader that it was sent to, or to empty if it was
     * relayed.
     */
    private final Map<CompletableFuture<ProposeResult>, Optional<Member>> underWay = new ConcurrentHashMap<>();

    /** The most recently known leader, which is the last choice for a relay. */
    private Optional<Member> lastLeader = Optional.empty();

    /** The index of the member that relays batches. Advances after a failure. */
    private final AtomicInteger relay = new AtomicInteger();

    private volatile @Nullable SuspendAwareInstant relayRefused;

    private record Local(RatisDivision division, EntryAppender appender, Supplier<Duration> leaderless) {}

    /**
     * Creates the forwarder.
     *
     * @param whyNotStarted supplies the reason with which batches are rejected until {@link #open} is called
     */
    public ProposalForwarder(
            PeerLink link,
            Supplier<String> whyNotStarted,
            Supplier<StateView> latest,
            Supplier<FencingState> participation) {
        this.participation = participation;
        this.latest = latest;
        this.link = link;
        this.whyNotStarted = whyNotStarted;
    }

    /**
     * Starts delivering batches. Call this once Raft is running.
     *
     * @param leaderless supplies how long this node has been without a known leader
     */
    public void open(RatisDivision division, EntryAppender appender, Supplier<Duration> leaderless) {
        local = new Local(division, appender, leaderless);
    }

    @Override
    public CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout) {
        Local raft = local;
        if (raft == null) {
            return CompletableFuture.completedFuture(new ProposeResult.NotAppended(whyNotStarted.get()));
        }
        Optional<Member> leader = usableLeader(raft);
        if (leader.isEmpty()) {
            return relay(raft.division, proposal, timeout);
        }
        lastLeader = leader;
        return leader.get().id().equals(raft.division.self())
                ? raft.appender.append(proposal)
                : watched(leader, link.propose(leader.get(), proposal, false, timeout));
    }

    /**
     * Returns the known leader, or empty if the leader is unreachable or this node has fenced itself. A fenced node may
     * be unable to persist a new term, so its known leader may be stale.
     */
    private Optional<Member> usableLeader(Local raft) {
        FencingState now = participation.get();
        return raft.division
                .leaderIfRunning()
                .filter(leader -> !now.isAside() && !now.unreachable().contains(leader.id()));
    }

    /**
     * Times out an attempt that this node is appending as leader. Remote calls have their own deadline, but local
     * attempts do not, because a timer per batch would wake another thread.
     */
    @Override
    public void endOverdue(CompletableFuture<ProposeResult> attempt) {
        if (!underWay.containsKey(attempt)) {
            attempt.complete(new ProposeResult.Unknown(participation
                    .get()
                    .cause()
                    .map(cause -> "this node is the leader, and " + cause)
                    .orElse("this node is the leader and could not reach a majority")));
        }
    }

    /**
     * Aborts attempts to a leader that has changed or is unreachable, because the response may never arrive. Also
     * aborts relayed attempts once a leader is known again.
     */
    @Override
    public void check() {
        Local raft = local;
        if (raft == null || underWay.isEmpty()) {
            return;
        }
        Optional<Member> leader = usableLeader(raft);
        underWay.forEach((result, leaderThen) -> {
            if (!leader.equals(leaderThen)) {
                result.complete(new ProposeResult.Unknown("the leader changed or is no longer reachable"));
            }
        });
    }

    /** Cancels the attempt only if it was sent to another node. A local attempt may already be in this node's log. */
    @Override
    public void withdraw(CompletableFuture<ProposeResult> attempt) {
        if (underWay.containsKey(attempt)) {
            attempt.cancel(false);
        }
    }

    @Override
    public Duration leaderless() {
        Local raft = local;
        return raft == null ? Duration.ZERO : raft.leaderless.get();
    }

    @Override
    public long appliedIndex() {
        return latest.get().position().appliedIndex();
    }

    @Override
    public int logFormat() {
        return latest.get().format();
    }

    private CompletableFuture<ProposeResult> watched(Optional<Member> leader, CompletableFuture<ProposeResult> result) {
        underWay.put(result, leader);
        Futures.whenDone(result, (done, failure) -> underWay.remove(result));
        return result;
    }

    private CompletableFuture<ProposeResult> relay(RatisDivision division, Proposal proposal, Duration timeout) {
        ProposeResult.NotAppended noLeader = new ProposeResult.NotAppended("this node has no known leader");
        List<Member> others = division.voters().stream()
                .filter(voter -> !voter.id().equals(division.self()))
                .sorted(Comparator.comparing(voter -> lastLeader.equals(Optional.of(voter))))
                .toList();
        SuspendAwareInstant refused = relayRefused;
        if (others.isEmpty() || (refused != null && !refused.isPast(RELAY_PAUSE))) {
            return CompletableFuture.completedFuture(noLeader);
        }
        int chosen = relay.get();
        Member other = others.get(Math.floorMod(chosen, others.size()));
        CompletableFuture<ProposeResult> result = new CompletableFuture<>();
        // Probe first: a batch that waits in a broken connection could arrive after newer pushes.
        Futures.whenDone(link.currentTerm(other, GREETING), (term, failure) -> {
            if (term == null) {
                result.complete(noLeader);
            } else if (!result.isDone()) {
                CompletableFuture<ProposeResult> handedOver = link.propose(other, proposal, true, timeout);
                Futures.whenDone(handedOver, (response, never) -> result.complete(response));
                Futures.whenDone(result, (response, cancelled) -> handedOver.cancel(false));
            }
        });
        Futures.whenDone(result, (response, cancelled) -> {
            if (response instanceof ProposeResult.NotAppended || response instanceof ProposeResult.Unknown) {
                relay.compareAndSet(chosen, chosen + 1);
            }
            relayRefused = response instanceof ProposeResult.NotAppended ? SuspendAwareInstant.now() : null;
        });
        return watched(Optional.empty(), result);
    }
}
