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
 * Finds the leader and has a quorum confirm it, which is the first step of reads and admin commands. Requests a read
 * index from the known leader, and retries until the timeout, because the leader may change. Thread-safe.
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
     * A leader confirmed by a quorum, which may be this node.
     *
     * @param readIndex a log index that covers every write acknowledged before the search started
     */
    public record Leader(Member member, long readIndex) {}

    /**
     * Finds the leader. If no leader is confirmed in time, the future fails with a {@link NoQuorumException} that names
     * the unreachable voters.
     */
    public CompletableFuture<Leader> find(Duration timeout) {
        Duration check = silenceCheck(timeout);
        Search search =
                new Search(System.nanoTime() + timeout.minus(check).toNanos(), check, new CompletableFuture<>());
        attempt(search);
        return search.result;
    }

    /** Returns how much of a search timeout is reserved, at the end, for probing which voters are unreachable. */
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

    /** Fails the search after probing all other voters, so that the error can name the unreachable voters. */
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
