package dev.quorumgate.cluster.raft.read;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NoQuorumException;
import dev.quorumgate.cluster.raft.base.PeerLink;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.base.ReadIndexResult;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Finds the leader and has a majority confirm it. Reads and operators' commands both start with this. Asks the leader that this
 * node knows for a read index, and tries again until the time is up, because another node may lead by then. Thread-safe.
 */
public final class LeaderLocator implements AutoCloseable {
    private static final long PAUSE_MILLIS = 20;

    private static final Duration SILENCE_CHECK_MAX = Duration.ofMillis(500);

    private final RatisDivision division;
    private final ReadIndexRounds rounds;
    private final PeerLink link;
    private final SingleThreadExecutor thread = new SingleThreadExecutor("leader-search");

    public LeaderLocator(RatisDivision division, ReadIndexRounds rounds, PeerLink link) {
        this.division = division;
        this.rounds = rounds;
        this.link = link;
    }

    /**
     * The leader, which may be this node.
     *
     * @param readIndex a view that includes this log index shows every write that was acknowledged before the search
     */
    public record Leader(Member member, long readIndex) {}

    /** Completes exceptionally with {@link NoQuorumException}, which names the silent voters, if no leader is confirmed in time. */
    public CompletableFuture<Leader> find(Duration timeout) {
        Duration check = silenceCheck(timeout);
        Search search =
                new Search(System.nanoTime() + timeout.minus(check).toNanos(), check, new CompletableFuture<>());
        attempt(search);
        return search.result;
    }

    /** The end of a timeout, which is reserved to find out which voters do not answer. */
    static Duration silenceCheck(Duration timeout) {
        return timeout.compareTo(SILENCE_CHECK_MAX.multipliedBy(2)) > 0 ? SILENCE_CHECK_MAX : timeout.dividedBy(2);
    }

    private void attempt(Search search) {
        Optional<Member> leader = division.leaderIfRunning();
        if (leader.isEmpty()) {
            retry(search, new ReadIndexResult.Unconfirmed("this node has no known leader", List.of()));
            return;
        }
        Member asked = leader.get();
        Futures.whenDone(
                asked.id().equals(division.self())
                        ? rounds.confirm()
                        : link.readIndex(asked, tryTimeout(search.deadlineNanos)),
                (response, failure) -> {
                    if (response instanceof ReadIndexResult.Confirmed confirmed) {
                        search.result.complete(new Leader(asked, confirmed.index()));
                    } else if (response instanceof ReadIndexResult.Unconfirmed unconfirmed) {
                        retry(search, unconfirmed);
                    } else {
                        String reason = "the leader, " + asked.name() + ", does not respond";
                        retry(search, new ReadIndexResult.Unconfirmed(reason, List.of(asked.name())));
                    }
                });
    }

    private static Duration tryTimeout(long deadlineNanos) {
        Duration left = Duration.ofNanos(Math.max(1_000_000, deadlineNanos - System.nanoTime()));
        return left.compareTo(RaftSettings.TRY_TIMEOUT) < 0 ? left : RaftSettings.TRY_TIMEOUT;
    }

    private void retry(Search search, ReadIndexResult.Unconfirmed why) {
        if (search.deadlineNanos - System.nanoTime() <= 0 || !thread.later(PAUSE_MILLIS, () -> attempt(search))) {
            fail(search, why);
        }
    }

    /** Asks all voters, to name those that do not answer this node. */
    private void fail(Search search, ReadIndexResult.Unconfirmed why) {
        List<Member> voters = division.voters();
        Set<String> silent = new ConcurrentSkipListSet<>(why.silentMembers());
        CompletableFuture<?>[] responses = voters.stream()
                .filter(voter -> !voter.id().equals(division.self()))
                .map(voter -> link.currentTerm(voter, search.silenceCheck).exceptionally(failure -> {
                    silent.add(voter.name());
                    return -1L;
                }))
                .toArray(CompletableFuture<?>[]::new);
        Futures.whenDone(
                CompletableFuture.allOf(responses),
                (done, failure) -> search.result.completeExceptionally(new NoQuorumException(
                        why.reason() + "; "
                                + (silent.isEmpty()
                                        ? "all members respond"
                                        : "no response from " + String.join(", ", silent)),
                        voters.size(),
                        List.copyOf(silent))));
    }

    private record Search(long deadlineNanos, Duration silenceCheck, CompletableFuture<Leader> result) {}

    @Override
    public void close() {
        thread.close();
    }
}
