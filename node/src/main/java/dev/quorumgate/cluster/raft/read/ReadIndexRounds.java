package dev.quorumgate.cluster.raft.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.base.Leadership;
import dev.quorumgate.cluster.raft.base.PeerLink;
import dev.quorumgate.cluster.raft.base.ReadIndexResult;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Provides read indexes on the leader. Each round records the commit index, has a quorum of voters confirm that they
 * have seen no higher term, and then checks that this node is still the leader. A voter increases its term before it
 * votes, so no later leader existed when the round started, and the index covers every write acknowledged before then.
 *
 * <p>The leader must have applied an entry of its current term, or its commit index may be too low. During a membership
 * change, both the old and the new quorum must confirm.
 *
 * <p>Only one round runs at a time. A request that arrives during a round waits for the next round, because the current
 * round's responses may predate the request.
 *
 * <p>This follows section 6.4 of the Raft thesis, with separate requests instead of heartbeats.
 *
 * <p>The Ratis read index is not used, because a Ratis leader serves reads at a cached index without contacting the
 * other voters. After a partition or a pause, it can return old data. Remove this class when {@code StaleReadTest}
 * finds no stale read with Ratis alone, and the Ratis source confirms the fix.
 */
public final class ReadIndexRounds {
    private final Leadership leadership;
    private final PeerLink link;
    private final Duration timeout;

    private final Object lock = new Object();

    @GuardedBy("lock")
    private boolean isRoundInProgress;

    @GuardedBy("lock")
    private List<CompletableFuture<ReadIndexResult>> pendingRequests = new ArrayList<>();

    /**
     * Creates the read index provider.
     *
     * @param timeout how long to wait for a voter's response
     */
    public ReadIndexRounds(Leadership leadership, PeerLink link, Duration timeout) {
        this.leadership = leadership;
        this.link = link;
        this.timeout = timeout;
    }

    /**
     * Requests a read index that covers all writes acknowledged before this call. The future never completes
     * exceptionally.
     */
    public CompletableFuture<ReadIndexResult> confirmReadIndex() {
        CompletableFuture<ReadIndexResult> result = new CompletableFuture<>();
        synchronized (lock) {
            pendingRequests.add(result);
            if (isRoundInProgress) {
                return result;
            }
            isRoundInProgress = true;
        }
        runRounds();
        return result;
    }

    private void runRounds() {
        while (true) {
            List<CompletableFuture<ReadIndexResult>> requests;
            synchronized (lock) {
                if (pendingRequests.isEmpty()) {
                    isRoundInProgress = false;
                    return;
                }
                requests = pendingRequests;
                pendingRequests = new ArrayList<>();
            }
            CompletableFuture<ReadIndexResult> round = CompletableFuture.<Void>completedFuture(null)
                    .thenCompose(unused -> startRound())
                    .exceptionally(failure ->
                            new ReadIndexResult.Unconfirmed("asking the voters failed: " + failure, List.of()));
            if (!round.isDone()) {
                Futures.whenDone(round, (response, failure) -> {
                    requests.forEach(each -> each.complete(response));
                    runRounds();
                });
                return;
            }
            ReadIndexResult response = round.join();
            requests.forEach(each -> each.complete(response));
        }
    }

    private CompletableFuture<ReadIndexResult> startRound() {
        if (!leadership.isReadyLeader()) {
            return CompletableFuture.completedFuture(
                    new ReadIndexResult.Unconfirmed("the leader is not ready yet", List.of()));
        }
        Round round = new Round(leadership.self(), leadership.voters(), leadership.previousVoters(), leadership.term());
        long index = leadership.commitIndex();
        return round.pollVoters(link, timeout).thenApply(confirmed -> {
            if (!confirmed) {
                return new ReadIndexResult.Unconfirmed(
                        "a majority did not confirm the leader", round.unreachableMembers());
            }
            return leadership.isReadyLeader() && leadership.term() == round.term
                    ? new ReadIndexResult.Confirmed(index)
                    : new ReadIndexResult.Unconfirmed("the leader changed", List.of());
        });
    }

    /** One round of asking the voters for their terms, to confirm that this node is still the leader. */
    private static final class Round {
        private final List<Member> voters;
        private final List<Member> previousVoters;
        private final long term;
        private final NodeId self;

        @GuardedBy("this")
        private final TreeSet<NodeId> confirmedVoters = new TreeSet<>();

        @GuardedBy("this")
        private final TreeSet<NodeId> unreachableVoters = new TreeSet<>();

        @GuardedBy("this")
        private boolean hasSeenHigherTerm;

        Round(NodeId self, List<Member> voters, List<Member> previousVoters, long term) {
            this.self = self;
            this.voters = voters;
            this.previousVoters = previousVoters;
            this.term = term;
            confirmedVoters.add(self);
        }

        /**
         * Asks the voters for their terms. The future completes as soon as the outcome is certain, with true if every
         * required quorum confirms the leader.
         */
        CompletableFuture<Boolean> pollVoters(PeerLink link, Duration timeout) {
            CompletableFuture<Boolean> decision = new CompletableFuture<>();
            completeIfDecided(decision);
            TreeSet<NodeId> polledVoters = new TreeSet<>(List.of(self));
            for (List<Member> voterSet : List.of(voters, previousVoters)) {
                for (Member voter : voterSet) {
                    if (polledVoters.add(voter.id())) {
                        Futures.whenDone(link.currentTerm(voter, timeout), (response, failure) -> {
                            recordResponse(voter.id(), response);
                            completeIfDecided(decision);
                        });
                    }
                }
            }
            return decision;
        }

        synchronized List<String> unreachableMembers() {
            return unreachableVoters.stream().map(NodeId::name).toList();
        }

        private synchronized void recordResponse(NodeId voter, @org.jspecify.annotations.Nullable Long voterTerm) {
            if (voterTerm == null) {
                unreachableVoters.add(voter);
            } else if (voterTerm <= term) {
                confirmedVoters.add(voter);
            } else {
                hasSeenHigherTerm = true;
            }
        }

        private void completeIfDecided(CompletableFuture<Boolean> decision) {
            boolean isConfirmed;
            boolean hasFailed;
            synchronized (this) {
                isConfirmed = !hasSeenHigherTerm && hasQuorum(voters) && hasQuorum(previousVoters);
                hasFailed = hasSeenHigherTerm || isQuorumImpossible(voters) || isQuorumImpossible(previousVoters);
            }
            if (isConfirmed) {
                decision.complete(true);
            } else if (hasFailed) {
                decision.complete(false);
            }
        }

        @GuardedBy("this")
        private boolean hasQuorum(List<Member> voterSet) {
            return voterSet.isEmpty()
                    || ClusterConfiguration.countVotersAmong(voterSet, confirmedVoters) > voterSet.size() / 2;
        }

        @GuardedBy("this")
        private boolean isQuorumImpossible(List<Member> voterSet) {
            return !voterSet.isEmpty()
                    && voterSet.size() - ClusterConfiguration.countVotersAmong(voterSet, unreachableVoters)
                            <= voterSet.size() / 2;
        }
    }
}
