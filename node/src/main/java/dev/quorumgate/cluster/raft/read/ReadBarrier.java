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
    private static final long POLL_MILLIS = 5;

    private final LeaderLocator leaderLocator;
    private final AppliedIndex appliedIndex;
    private final Supplier<StateView> view;
    private final LongConsumer requestCommitIndex;
    private final Duration timeout;
    private final SingleThreadExecutor executor = new SingleThreadExecutor("read-barrier");
    private final CommitIndexPoller poller = new CommitIndexPoller();
    /** The {@link System#nanoTime} at which the latest successful linearizable read started. */
    private final AtomicReference<@Nullable Long> lastConfirmedReadNanos = new AtomicReference<>();

    /**
     * Creates the barrier.
     *
     * @param view supplies this node's latest state view
     * @param requestCommitIndex asks the leader to send its commit index soon, if that helps this node reach the given
     *     index
     * @param timeout the timeout for a read
     */
    public ReadBarrier(
            LeaderLocator leaderLocator,
            AppliedIndex appliedIndex,
            Supplier<StateView> view,
            LongConsumer requestCommitIndex,
            Duration timeout) {
        this.leaderLocator = leaderLocator;
        this.appliedIndex = appliedIndex;
        this.view = view;
        this.requestCommitIndex = requestCommitIndex;
        this.timeout = timeout;
    }

    @Override
    public Optional<Duration> timeSinceConfirmedRead() {
        return Optional.ofNullable(lastConfirmedReadNanos.get())
                .map(startNanos -> Duration.ofNanos(System.nanoTime() - startNanos));
    }

    @Override
    public StateView latestView() {
        return view.get();
    }

    @Override
    public CompletableFuture<StateView> readLinearizable() {
        long startNanos = System.nanoTime();
        CompletableFuture<StateView> result = new CompletableFuture<>();
        Futures.whenDone(leaderLocator.find(timeout), (leader, failure) -> {
            if (leader != null) {
                completeWhenApplied(leader.readIndex(), startNanos, result);
            } else {
                result.completeExceptionally(
                        new ReadUnavailableException("no majority confirmed in " + timeout.toSeconds()
                                + " s that this node is up to date: " + (failure == null ? "" : failure.getMessage())));
            }
        });
        return result;
    }

    private void completeWhenApplied(long index, long startNanos, CompletableFuture<StateView> result) {
        // Time out no later than a leader search, so that a client with the same timeout still gets the reason.
        Duration remaining =
                timeout.minus(LeaderLocator.probeTimeout(timeout)).minusNanos(System.nanoTime() - startNanos);
        Futures.whenDone(whenApplied(index, remaining), (isReached, failure) -> {
            StateView current = view.get();
            if (current.position().appliedIndex() >= index) {
                lastConfirmedReadNanos.accumulateAndGet(startNanos, (a, b) -> a == null || b - a > 0 ? b : a);
                result.complete(current);
            } else if (Boolean.TRUE.equals(isReached)) {
                result.completeExceptionally(
                        new ReadUnavailableException("this node is loading a snapshot from the leader"));
            } else {
                result.completeExceptionally(new ReadUnavailableException("waited " + timeout.toSeconds()
                        + " s for log index " + index + ", this node has applied " + appliedIndex.get()
                        + "; is its disk slow, or is it catching up?"));
            }
        });
    }

    /**
     * Returns a future that completes with true as soon as this node has applied {@code index}, or with false after
     * {@code maxWait}.
     */
    public CompletableFuture<Boolean> whenApplied(long index, Duration maxWait) {
        CompletableFuture<Void> reached = appliedIndex.whenApplied(index);
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Futures.whenDone(reached, (done, failure) -> result.complete(failure == null));
        if (!reached.isDone()) {
            poller.pollUntilApplied(index, System.nanoTime() + maxWait.toNanos());
            executor.schedule(maxWait.toMillis(), () -> reached.cancel(false));
        }
        return result;
    }

    @Override
    public void close() {
        executor.close();
    }

    /**
     * Polls the leader for its commit index on behalf of all waiting reads. The fields are confined to the barrier's
     * executor thread.
     */
    private final class CommitIndexPoller {
        private long targetIndex = -1;
        private long deadlineNanos = System.nanoTime();
        private boolean isRunning;

        /** Requests the commit index repeatedly until this node has applied {@code index} or the deadline passes. */
        void pollUntilApplied(long index, long deadline) {
            executor.run(() -> {
                targetIndex = Math.max(targetIndex, index);
                deadlineNanos = deadline - deadlineNanos > 0 ? deadline : deadlineNanos;
                if (!isRunning) {
                    poll();
                }
            });
        }

        private void poll() {
            isRunning = appliedIndex.get() < targetIndex && deadlineNanos - System.nanoTime() > 0;
            if (isRunning) {
                requestCommitIndex.accept(targetIndex);
                executor.schedule(POLL_MILLIS, this::poll);
            } else {
                targetIndex = -1; // later reads do not wait for an index that was not reached in time
            }
        }
    }
}
