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
 * Provides linearizable reads: gets a read index from the leader, waits until this node has applied that index, and
 * returns the state view.
 *
 * <p>A follower learns of a commit from the leader's next message, which in an idle cluster is the next heartbeat.
 * While a read waits, this node therefore asks the leader for an immediate heartbeat.
 */
public final class ReadBarrier implements StateReader, AutoCloseable {
    /**
     * The interval between commit index requests. One request is not enough, because a heartbeat carries no commit
     * index while entries are in flight to the follower.
     */
    private static final long REQUEST_MILLIS = 5;

    private final LeaderLocator search;
    private final AppliedIndex applied;
    private final Supplier<StateView> view;
    private final LongConsumer requestCommitIndex;
    private final Duration timeout;
    private final SingleThreadExecutor thread = new SingleThreadExecutor("read-barrier");
    private final CommitIndexRequests requests = new CommitIndexRequests();
    /** The {@link System#nanoTime} at which the latest successful linearizable read started. */
    private final AtomicReference<@Nullable Long> confirmedRead = new AtomicReference<>();

    /**
     * Creates the barrier.
     *
     * @param view supplies this node's latest state view
     * @param requestCommitIndex asks the leader to send its commit index soon, if that helps this node reach the given
     *     index
     * @param timeout the timeout for a read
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
        // Time out no later than a leader search, so that a client with the same timeout still gets the reason.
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

    /**
     * Returns a future that completes with true as soon as this node has applied {@code index}, or with false after
     * {@code maxWait}.
     */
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

    /**
     * Polls the leader for its commit index on behalf of all waiting reads. The fields are confined to the barrier's
     * executor thread.
     */
    private final class CommitIndexRequests {
        private long wanted = -1;
        private long deadlineNanos = System.nanoTime();
        private boolean isRunning;

        /** Requests the commit index repeatedly until this node has applied {@code index} or the deadline passes. */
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
