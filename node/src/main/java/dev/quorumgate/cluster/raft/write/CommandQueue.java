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
    private final CommandTimeoutPolicy progress;
    private final Supplier<Duration> leaderless;
    private final Supplier<Optional<String>> refusal;
    private final Deque<PendingCommand> waiting = new ArrayDeque<>();

    /** The reason why the latest batch was rejected, or empty if a batch has been stored since. */
    private String lastRefusal = "";

    CommandQueue(
            Duration timeout,
            CommandTimeoutPolicy progress,
            Supplier<Duration> leaderless,
            Supplier<Optional<String>> refusal) {
        this.timeout = timeout;
        this.progress = progress;
        this.leaderless = leaderless;
        this.refusal = refusal;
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
    void putBack(List<PendingCommand> commands) {
        for (int i = commands.size() - 1; i >= 0; i--) {
            if (!commands.get(i).isAnswered()) {
                waiting.addFirst(commands.get(i));
            }
        }
    }

    /** Sets the reason to report for commands that time out. Pass an empty string after a batch has been stored. */
    void setLastRefusal(String reason) {
        lastRefusal = reason;
    }

    /**
     * Removes and returns as many commands from the head of the queue as fit into a batch. Timed-out and abandoned
     * commands are failed instead, so the result may be empty.
     */
    List<PendingCommand> takeBatch(SuspendAwareInstant now) {
        Duration waitMax = waitMax(now);
        SuspendAwareInstant lastStored = progress.lastStored();
        List<PendingCommand> batch = new ArrayList<>();
        int bytes = 0;
        while (!waiting.isEmpty() && (batch.isEmpty() || fits(waiting.element(), batch, bytes))) {
            PendingCommand next = waiting.remove().since(lastStored);
            if (next.isLate(now, waitMax)) {
                failLate(next, now);
            } else if (!next.isWanted().getAsBoolean()) {
                next.fail(refusal.get().map(NotAppendedException::new).orElseGet(CommandAbandonedException::new));
            } else {
                bytes += next.command().size();
                batch.add(next);
            }
        }
        return batch;
    }

    private static boolean fits(PendingCommand next, List<PendingCommand> batch, int bytes) {
        return batch.size() < BATCH_COMMANDS_MAX
                && bytes + next.command().size() <= BATCH_BYTES_MAX
                && next.mayShareABatchWith(batch.get(0));
    }

    void expireLate(SuspendAwareInstant now) {
        Duration waitMax = waitMax(now);
        SuspendAwareInstant lastStored = progress.lastStored();
        waiting.removeIf(each -> {
            boolean isLate = each.since(lastStored).isLate(now, waitMax);
            if (isLate) {
                failLate(each, now);
            }
            return isLate;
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
    private Duration waitMax(SuspendAwareInstant now) {
        boolean isShort = leaderless.get().compareTo(timeout) >= 0 && WAIT_WITHOUT_LEADER_MIN.compareTo(timeout) < 0;
        return isShort ? WAIT_WITHOUT_LEADER_MIN : progress.timeout(now);
    }

    private void failLate(PendingCommand late, SuspendAwareInstant now) {
        late.fail(new NotAppendedException(
                "it waited " + late.arrived().until(now).toSeconds() + " s"
                        + (lastRefusal.isEmpty() ? " for earlier pushes" : ": " + lastRefusal)));
    }
}
