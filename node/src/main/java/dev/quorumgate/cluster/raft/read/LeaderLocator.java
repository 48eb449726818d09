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
    private static final long RETRY_DELAY_MILLIS = 20;

    private static final Duration PROBE_TIMEOUT_MAX = Duration.ofMillis(500);

    private final RatisDivision division;
    private final ReadIndexRounds rounds;
    private final PeerLink link;
    private final SingleThreadExecutor executor = new SingleThreadExecutor("leader-search");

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
        Duration probeTimeout = probeTimeout(timeout);
        Search search = new Search(
                System.nanoTime() + timeout.minus(probeTimeout).toNanos(), probeTimeout, new CompletableFuture<>());
        requestReadIndex(search);
        return search.result;
    }

    /** Returns how much of a search timeout is reserved, at the end, for probing which voters are unreachable. */
    static Duration probeTimeout(Duration timeout) {
        return timeout.compareTo(PROBE_TIMEOUT_MAX.multipliedBy(2)) > 0 ? PROBE_TIMEOUT_MAX : timeout.dividedBy(2);
    }

    private void requestReadIndex(Search search) {
        Optional<Member> leader = division.leaderIfRunning();
        if (leader.isEmpty()) {
            retryOrFail(search, new ReadIndexResult.Unconfirmed("this node has no known leader", List.of()));
            return;
        }
        Member knownLeader = leader.get();
        Futures.whenDone(
                knownLeader.id().equals(division.self())
                        ? rounds.confirmReadIndex()
                        : link.readIndex(knownLeader, attemptTimeout(search.deadlineNanos)),
                (response, failure) -> {
                    if (response instanceof ReadIndexResult.Confirmed confirmed) {
                        search.result.complete(new Leader(knownLeader, confirmed.index()));
                    } else if (response instanceof ReadIndexResult.Unconfirmed unconfirmed) {
                        retryOrFail(search, unconfirmed);
                    } else {
                        String reason = "the leader, " + knownLeader.name() + ", does not respond";
                        retryOrFail(search, new ReadIndexResult.Unconfirmed(reason, List.of(knownLeader.name())));
                    }
                });
    }

    private static Duration attemptTimeout(long deadlineNanos) {
        Duration remaining = Duration.ofNanos(Math.max(1_000_000, deadlineNanos - System.nanoTime()));
        return remaining.compareTo(RaftSettings.ATTEMPT_TIMEOUT) < 0 ? remaining : RaftSettings.ATTEMPT_TIMEOUT;
    }

    private void retryOrFail(Search search, ReadIndexResult.Unconfirmed lastResult) {
        if (search.deadlineNanos - System.nanoTime() <= 0
                || !executor.schedule(RETRY_DELAY_MILLIS, () -> requestReadIndex(search))) {
            failWithNoQuorum(search, lastResult);
        }
    }

    /** Fails the search after probing all other voters, so that the error can name the unreachable voters. */
    private void failWithNoQuorum(Search search, ReadIndexResult.Unconfirmed lastResult) {
        List<Member> voters = division.voters();
        Set<String> unreachable = new ConcurrentSkipListSet<>(lastResult.unreachableMembers());
        CompletableFuture<?>[] responses = voters.stream()
                .filter(voter -> !voter.id().equals(division.self()))
                .map(voter -> link.currentTerm(voter, search.probeTimeout).exceptionally(failure -> {
                    unreachable.add(voter.name());
                    return -1L;
                }))
                .toArray(CompletableFuture<?>[]::new);
        Futures.whenDone(
                CompletableFuture.allOf(responses),
                (done, failure) -> search.result.completeExceptionally(new NoQuorumException(
                        lastResult.reason() + "; "
                                + (unreachable.isEmpty()
                                        ? "all members respond"
                                        : "no response from " + String.join(", ", unreachable)),
                        voters.size(),
                        List.copyOf(unreachable))));
    }

    private record Search(long deadlineNanos, Duration probeTimeout, CompletableFuture<Leader> result) {}

    @Override
    public void close() {
        executor.close();
    }
}
