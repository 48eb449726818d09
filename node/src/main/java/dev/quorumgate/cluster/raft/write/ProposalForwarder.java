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
 * Takes the batches of the {@link Batcher} to the {@link EntryAppender} of the leader: within this process, over the network,
 * or through another member while this node cannot reach the leader but others can. Called by the thread of the batcher.
 */
@SuppressWarnings("CollectionUndefinedEquality") // compares futures by identity
public final class ProposalForwarder implements Batcher.Sender {
    /** The pause between two batches through members that cannot reach the leader either, as in an election. */
    private static final Duration RELAY_PAUSE = Duration.ofMillis(250);

    /** How long another member may take to show that it is reachable. */
    private static final Duration GREETING = Duration.ofSeconds(1);

    private final PeerLink link;
    private final Supplier<String> whyNotStarted;
    private final Supplier<StateView> latest;
    private final Supplier<FencingState> participation;

    /** Null until Raft has started. */
    private volatile @Nullable Local local;

    /**
     * The batches that were sent to other nodes, with the leader that this node knew then. Without one, they went to another
     * member.
     */
    private final Map<CompletableFuture<ProposeResult>, Optional<Member>> underWay = new ConcurrentHashMap<>();

    /** The last leader that this node heard from. It is the last member to ask for forwarding. */
    private Optional<Member> lastLeader = Optional.empty();

    /** The member that forwards batches; the next one is tried after a failure. */
    private final AtomicInteger relay = new AtomicInteger();

    private volatile @Nullable SuspendAwareInstant relayRefused;

    private record Local(RatisDivision division, EntryAppender appender, Supplier<Duration> leaderless) {}

    /** @param whyNotStarted the reason for which batches are refused until {@link #open} */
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
     * Begins to send, once Raft runs.
     *
     * @param leaderless answers {@link #leaderless}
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

    /** A node that has stepped aside may be unable to store a new term, so the leader that it knows may be outdated. */
    private Optional<Member> usableLeader(Local raft) {
        FencingState now = participation.get();
        return raft.division
                .leaderIfRunning()
                .filter(leader -> !now.isAside() && !now.unreachable().contains(leader.id()));
    }

    /** Calls to other nodes have a deadline. Attempts of this leader have none, because a timer for each batch would wake another thread. */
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
     * Cancels batches that were sent to a leader that this node does not hear from any more, because their response may never arrive. Also
     * cancels batches that were forwarded, once there is a leader again.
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

    /** Cancels only attempts to reach another node. This node may already have put a batch into its own log. */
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
        // a batch must not wait in a broken connection, because it could arrive after newer pushes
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
