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
 * The commands that wait for a batch, and thus are certainly not in the log. A command leaves the queue in a batch, when it is
 * late, or when it is not wanted any more. For one thread.
 */
final class CommandQueue {
    /** Cold nodes need about a second for so many. A larger batch would outlast its attempt, and save little. */
    private static final int BATCH_COMMANDS_MAX = 128;

    /** A batch with a single command may be larger. */
    static final int BATCH_BYTES_MAX = 1 << 20;

    /** The minimum time that a command waits for a leader, however long there has been none. */
    private static final Duration WAIT_WITHOUT_LEADER_MIN = Duration.ofSeconds(1);

    private final Duration timeout;
    private final CommandTimeoutPolicy progress;
    private final Supplier<Duration> leaderless;
    private final Supplier<Optional<String>> refusal;
    private final Deque<PendingCommand> waiting = new ArrayDeque<>();

    /** Why the latest batch was not stored; empty if a later one was. */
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

    /** Puts the unanswered ones of these commands before all others, in their order. */
    void putBack(List<PendingCommand> commands) {
        for (int i = commands.size() - 1; i >= 0; i--) {
            if (!commands.get(i).isAnswered()) {
                waiting.addFirst(commands.get(i));
            }
        }
    }

    /** Sets the reason that is reported for commands that time out. It is empty after a batch was stored. */
    void setLastRefusal(String reason) {
        lastRefusal = reason;
    }

    /** Takes the first commands that fit into a batch. The result is empty if none of them may be sent any more. */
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
     * How long a command may wait. This includes the time without a leader before it arrived, so that a load balancer that
     * tries one node after the other gets an answer before its client gives up.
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
