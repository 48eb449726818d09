package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.cluster.log.CommandAbandonedException;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.common.concurrent.BatchingQueue;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The commands that are waiting to be batched, and are therefore definitely not in the Raft log. A command leaves the
 * queue when it joins a batch, times out or is abandoned. Not thread-safe.
 */
final class CommandQueue {
    /**
     * Nodes that have not warmed up need about a second for a batch of this many commands. A larger batch would exceed
     * the attempt timeout, and save little.
     */
    private static final int BATCH_COMMANDS_MAX = 128;

    /** The size limit of a batch. A batch with a single command may exceed it. */
    static final int BATCH_BYTES_MAX = 1 << 20;

    /** The minimum time that a command waits for a leader, however long this node has been leaderless. */
    private static final Duration WAIT_WITHOUT_LEADER_MIN = Duration.ofSeconds(1);

    private final Duration timeout;
    private final CommandTimeoutPolicy timeoutPolicy;
    private final Supplier<Duration> timeWithoutLeader;
    private final Supplier<Optional<String>> rejectionReason;
    private final Deque<PendingCommand> waiting = new ArrayDeque<>();

    /** The reason why the latest batch was rejected, or empty if a batch has been stored since. */
    private String lastRejection = "";

    CommandQueue(
            Duration timeout,
            CommandTimeoutPolicy timeoutPolicy,
            Supplier<Duration> timeWithoutLeader,
            Supplier<Optional<String>> rejectionReason) {
        this.timeout = timeout;
        this.timeoutPolicy = timeoutPolicy;
        this.timeWithoutLeader = timeWithoutLeader;
        this.rejectionReason = rejectionReason;
    }

    int size() {
        return waiting.size();
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void addFrom(BatchingQueue<PendingCommand> arrivals) {
        arrivals.drainTo(waiting);
    }

    /** Returns commands to the front of the queue in their original order, skipping completed commands. */
    void requeue(List<PendingCommand> commands) {
        for (int i = commands.size() - 1; i >= 0; i--) {
            if (!commands.get(i).isCompleted()) {
                waiting.addFirst(commands.get(i));
            }
        }
    }

    /** Sets the reason to report for commands that time out. Pass an empty string after a batch has been stored. */
    void setLastRejection(String reason) {
        lastRejection = reason;
    }

    /**
     * Removes and returns as many commands from the head of the queue as fit into a batch. Timed-out and abandoned
     * commands are failed instead, so the result may be empty.
     */
    List<PendingCommand> takeBatch(SuspendAwareInstant now) {
        Duration waitMax = queueTimeout(now);
        SuspendAwareInstant lastStored = timeoutPolicy.lastBatchStoredAt();
        List<PendingCommand> batch = new ArrayList<>();
        int bytes = 0;
        while (!waiting.isEmpty() && (batch.isEmpty() || fitsInBatch(waiting.element(), batch, bytes))) {
            PendingCommand next = waiting.remove().withArrivalNotBefore(lastStored);
            if (next.isTimedOut(now, waitMax)) {
                failWithTimeout(next, now);
            } else if (!next.isWanted().getAsBoolean()) {
                next.fail(
                        rejectionReason.get().map(NotAppendedException::new).orElseGet(CommandAbandonedException::new));
            } else {
                bytes += next.command().size();
                batch.add(next);
            }
        }
        return batch;
    }

    private static boolean fitsInBatch(PendingCommand next, List<PendingCommand> batch, int bytes) {
        return batch.size() < BATCH_COMMANDS_MAX
                && bytes + next.command().size() <= BATCH_BYTES_MAX
                && next.canShareBatchWith(batch.get(0));
    }

    void failTimedOutCommands(SuspendAwareInstant now) {
        Duration waitMax = queueTimeout(now);
        SuspendAwareInstant lastStored = timeoutPolicy.lastBatchStoredAt();
        waiting.removeIf(command -> {
            boolean isTimedOut = command.withArrivalNotBefore(lastStored).isTimedOut(now, waitMax);
            if (isTimedOut) {
                failWithTimeout(command, now);
            }
            return isTimedOut;
        });
    }

    void failAll(String reason) {
        waiting.forEach(each -> each.fail(new NotAppendedException(reason)));
        waiting.clear();
    }

    /**
     * Returns how long a command may stay queued. Time without a leader before the command arrived also counts, so that
     * a load balancer that tries each node in turn gets a response before its client gives up.
     */
    private Duration queueTimeout(SuspendAwareInstant now) {
        boolean shouldFailFast =
                timeWithoutLeader.get().compareTo(timeout) >= 0 && WAIT_WITHOUT_LEADER_MIN.compareTo(timeout) < 0;
        return shouldFailFast ? WAIT_WITHOUT_LEADER_MIN : timeoutPolicy.currentTimeout(now);
    }

    private void failWithTimeout(PendingCommand command, SuspendAwareInstant now) {
        command.fail(new NotAppendedException(
                "it waited " + command.arrivedAt().until(now).toSeconds() + " s"
                        + (lastRejection.isEmpty() ? " for earlier pushes" : ": " + lastRejection)));
    }
}
