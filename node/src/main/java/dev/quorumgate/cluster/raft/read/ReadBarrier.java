package dev.quorumgate.cluster.raft.read;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.raft.apply.AppliedIndex;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides linearizable views: gets a read index from the leader, waits until this node has applied it, and returns the view.
 *
 * <p>A follower learns that an entry is committed from the next message of the leader. When nothing is written, that is the next
 * heartbeat. So while a read waits, this node asks the leader to send a heartbeat at once.
 */
public final class ReadBarrier implements StateReader, AutoCloseable {
    /** Once is not enough: a heartbeat during the transfer of entries to the follower has no commit index. */
    private static final long REQUEST_MILLIS = 5;

    private final LeaderLocator search;
    private final AppliedIndex applied;
    private final Supplier<StateView> view;
    private final LongConsumer requestCommitIndex;
    private final Duration timeout;
    private final SingleThreadExecutor thread = new SingleThreadExecutor("read-barrier");
    private final CommitIndexRequests requests = new CommitIndexRequests();
    /** When the latest confirmed read began, by {@link System#nanoTime}. */
    private final AtomicReference<@Nullable Long> confirmedRead = new AtomicReference<>();

    /**
     * @param view the latest view of this node
     * @param requestCommitIndex makes the leader send its commit index to this node soon, if that helps to reach an index
     * @param timeout of a read
     */
    public ReadBarrier(
            LeaderLocator search,
            AppliedIndex applied,
            Supplier<StateView> view,
            LongConsumer requestCommitIndex,
            Duration timeout) {
        this.search = search;
        this.applied = applied;
        this.view = view;
        this.requestCommitIndex = requestCommitIndex;
        this.timeout = timeout;
    }

    @Override
    public Optional<Duration> sinceConfirmed() {
        return Optional.ofNullable(confirmedRead.get()).map(begun -> Duration.ofNanos(System.nanoTime() - begun));
    }

    @Override
    public StateView latest() {
        return view.get();
    }

    @Override
    public CompletableFuture<StateView> linearizable() {
        long begun = System.nanoTime();
        CompletableFuture<StateView> result = new CompletableFuture<>();
        Futures.whenDone(search.find(timeout), (leader, failure) -> {
            if (leader != null) {
                await(leader.readIndex(), begun, result);
            } else {
                result.completeExceptionally(
                        new ReadUnavailableException("no majority confirmed in " + timeout.toSeconds()
                                + " s that this node is up to date: " + (failure == null ? "" : failure.getMessage())));
            }
        });
        return result;
    }

    private void await(long index, long begun, CompletableFuture<StateView> result) {
        // No later than a search ends, so that a client with the same timeout gets the reason.
        Duration left = timeout.minus(LeaderLocator.silenceCheck(timeout)).minusNanos(System.nanoTime() - begun);
        Futures.whenDone(reached(index, left), (isReached, failure) -> {
            StateView current = view.get();
            if (current.position().appliedIndex() >= index) {
                confirmedRead.accumulateAndGet(begun, (a, b) -> a == null || b - a > 0 ? b : a);
                result.complete(current);
            } else if (Boolean.TRUE.equals(isReached)) {
                result.completeExceptionally(
                        new ReadUnavailableException("this node is loading a snapshot from the leader"));
            } else {
                result.completeExceptionally(new ReadUnavailableException("waited " + timeout.toSeconds()
                        + " s for log index " + index + ", this node has applied " + applied.get()
                        + "; is its disk slow, or is it catching up?"));
            }
        });
    }

    /** Whether this node applies {@code index} before the timeout; completes as soon as that is known. */
    public CompletableFuture<Boolean> reached(long index, Duration maxWait) {
        CompletableFuture<Void> reached = applied.reached(index);
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Futures.whenDone(reached, (done, failure) -> result.complete(failure == null));
        if (!reached.isDone()) {
            requests.repeatUntil(index, System.nanoTime() + maxWait.toNanos());
            thread.later(maxWait.toMillis(), () -> reached.cancel(false));
        }
        return result;
    }

    @Override
    public void close() {
        thread.close();
    }

    /** Asks the leader for its commit index, for all waiting reads together. Only the thread uses the state. */
    private final class CommitIndexRequests {
        private long wanted = -1;
        private long deadlineNanos = System.nanoTime();
        private boolean isRunning;

        /** Repeats the request until this node has applied {@code index}, or the time is up. */
        void repeatUntil(long index, long deadline) {
            thread.run(() -> {
                wanted = Math.max(wanted, index);
                deadlineNanos = deadline - deadlineNanos > 0 ? deadline : deadlineNanos;
                if (!isRunning) {
                    repeat();
                }
            });
        }

        private void repeat() {
            isRunning = applied.get() < wanted && deadlineNanos - System.nanoTime() > 0;
            if (isRunning) {
                requestCommitIndex.accept(wanted);
                thread.later(REQUEST_MILLIS, this::repeat);
            } else {
                wanted = -1; // later reads do not wait for an index that was not reached in time
            }
        }
    }
}
