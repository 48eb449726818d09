package dev.quorumgate.cluster.raft.write;

import com.google.protobuf.ByteString;
import dev.quorumgate.cluster.raft.apply.BatchResultCache;
import dev.quorumgate.cluster.raft.apply.GroupStateMachine;
import dev.quorumgate.cluster.raft.base.LeaderLog;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.Proposal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.jspecify.annotations.Nullable;

/**
 * Appends command batches to the leader's Raft log. Batches from all members that pass the {@link AppendPreconditions}
 * and arrive at about the same time are merged into one entry, because an entry costs about as much as ten pushes.
 * Ratis replicates the entry, and passes it to {@link GroupStateMachine}. Thread-safe.
 *
 * <p>Each batch is applied once, however often it is retried. A retry of a batch that is in flight or was recently
 * applied gets the original results. If a failure leaves it unknown whether an entry is in the log, its batches are not
 * appended again in the same term. The leader of a later term applies its whole log before it accepts batches.
 *
 * <p>Batches enter the log in arrival order and in the term in which they arrived, or not at all. Queuing here
 * therefore never puts a push behind a newer push.
 */
public final class EntryAppender implements AutoCloseable {
    /** Four entries of the largest size are within Ratis's limit for pending writes. */
    static final int IN_FLIGHT_MAX = 4;

    private static final Duration LINGER_PER_BATCH = Duration.ofMillis(5);
    private static final ProposeResult NOT_LEADING = new ProposeResult.NotAppended("the leader has changed");
    private static final ProposeResult FORGOTTEN = new ProposeResult.Unknown("the leader no longer has the result");

    private final LeaderLog log;
    private final Function<Proposal, Optional<ProposeResult.Refused>> checks;
    private final BatchResultCache results;
    private final BooleanSupplier sharing;
    private final ByteString clientId = Proposal.newClientId();
    private final LongAdder commits = new LongAdder();
    private final LongAdder commitNanos = new LongAdder();

    /** Only this thread uses the fields below. */
    private final SingleThreadExecutor thread = new SingleThreadExecutor("propose");

    private final LingerPolicy linger = new LingerPolicy(LINGER_PER_BATCH, System::nanoTime, thread::later);
    private final Deque<Attempt> waiting = new ArrayDeque<>();

    /** The current term's batches that are queued, are in flight, or have an unknown result. */
    private final Map<Proposal.Id, Attempt> attempts = new HashMap<>();

    private long term;
    private long lastCallId;
    private int inFlight;

    private record Attempt(
            Proposal batch, int commands, SuspendAwareInstant arrived, CompletableFuture<ProposeResult> result) {}

    /**
     * Creates the appender.
     *
     * @param checks returns the reason to reject a batch, as {@link AppendPreconditions#refusal} does
     * @param sharing returns true if all members can read entries that contain several batches
     */
    public EntryAppender(
            LeaderLog log,
            Function<Proposal, Optional<ProposeResult.Refused>> checks,
            BatchResultCache results,
            BooleanSupplier sharing) {
        this.log = log;
        this.checks = checks;
        this.results = results;
        this.sharing = sharing;
    }

    /** Appends a batch asynchronously. The returned future never completes exceptionally. */
    public CompletableFuture<ProposeResult> append(Proposal batch) {
        Optional<ProposeResult.Refused> refusal = checks.apply(batch);
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(refusal.get());
        }
        CompletableFuture<ProposeResult> result = new CompletableFuture<>();
        long arrivedIn = log.term();
        SuspendAwareInstant arrived = SuspendAwareInstant.now();
        if (!thread.run(
                () -> Futures.whenDone(accept(batch, arrived, arrivedIn), (done, never) -> result.complete(done)))) {
            result.complete(new ProposeResult.NotAppended("this node is stopping"));
        }
        return result;
    }

    /** Returns the number of entries that this node has appended and applied. */
    public long commits() {
        return commits.sum();
    }

    /** Returns the total latency, from append to apply, of all entries that this node has committed. */
    public Duration commitTime() {
        return Duration.ofNanos(commitNanos.sum());
    }

    @Override
    public void close() {
        thread.close();
    }

    private CompletableFuture<ProposeResult> accept(Proposal batch, SuspendAwareInstant arrived, long arrivedIn) {
        refuseOverdue();
        if (!checkLeadership() || arrivedIn != term) {
            return CompletableFuture.completedFuture(NOT_LEADING);
        }
        Optional<ProposeResult> applied = results.find(batch.id());
        if (applied.isPresent()) {
            return CompletableFuture.completedFuture(applied.get());
        }
        Attempt attempt = attempts.get(batch.id());
        if (attempt == null) {
            attempt = new Attempt(batch, CommandCodec.countCommands(batch.entry()), arrived, new CompletableFuture<>());
            attempts.put(batch.id(), attempt);
            waiting.add(attempt);
            appendMore();
        }
        return attempt.result;
    }

    /**
     * Returns whether this node is the leader. Rejects all queued batches if the term has changed or leadership was
     * lost.
     */
    private boolean checkLeadership() {
        long now = log.term();
        boolean leads = log.isReadyLeader();
        if (now != term || !leads) {
            waiting.forEach(attempt -> end(attempt, NOT_LEADING));
            waiting.clear();
        }
        if (now != term) {
            attempts.clear();
            inFlight = 0; // Ratis may never complete the appends of an earlier term

            term = now;
        }
        return leads;
    }

    /**
     * Rejects the batches that have been queued for too long. Their senders may have given up, and a stalled log must
     * not fill the heap. A sender that is still waiting retries.
     */
    private void refuseOverdue() {
        while (!waiting.isEmpty() && waiting.element().arrived.isPast(RaftSettings.TRY_TIMEOUT)) {
            end(waiting.remove(), new ProposeResult.NotAppended("the leader is still busy with earlier pushes"));
        }
    }

    private void appendMore() {
        refuseOverdue();
        while (checkLeadership() && !waiting.isEmpty() && inFlight < IN_FLIGHT_MAX) {
            boolean isShared = sharing.getAsBoolean();
            if (isShared && !isLarge(waiting.getLast()) && linger.holds(waiting.size(), inFlight, this::appendMore)) {
                return;
            }
            appendEntry(nextBatches(isShared ? CommandQueue.BATCH_BYTES_MAX : 0));
        }
    }

    private static boolean isLarge(Attempt attempt) {
        return attempt.batch.unpackedBytes() > CommandQueue.BATCH_BYTES_MAX / 2
                || attempt.commands >= LingerPolicy.ENOUGH_COMMANDS;
    }

    /** Dequeues the first batch, and as many following batches as fit into {@code bytesMax}. */
    private List<Attempt> nextBatches(int bytesMax) {
        List<Attempt> next = new ArrayList<>();
        long bytes = 0;
        do {
            bytes += waiting.element().batch.unpackedBytes();
            next.add(waiting.remove());
        } while (!waiting.isEmpty() && bytes + waiting.element().batch.unpackedBytes() <= bytesMax);
        return next;
    }

    private void appendEntry(List<Attempt> batches) {
        // A single-batch entry keeps the batch's ID, so that a leader that runs an older version recognizes it too.
        Proposal entry = batches.size() == 1
                ? batches.get(0).batch
                : new Proposal(
                        new Proposal.Id(clientId, ++lastCallId),
                        CommandCodec.merge(batches.stream().map(Attempt::batch).toList()));
        long begun = System.nanoTime();
        long appendedIn = term;
        inFlight++;
        linger.sent();
        Futures.whenDone(log.append(entry), (index, failure) -> {
            if (failure == null) {
                commits.increment();
                commitNanos.add(System.nanoTime() - begun);
            }
            thread.run(() -> settle(batches, appendedIn, failure));
        });
    }

    private void settle(List<Attempt> batches, long appendedIn, @Nullable Throwable failure) {
        if (appendedIn == term) {
            inFlight--;
        }
        linger.ended(
                batches.size(), batches.stream().mapToInt(Attempt::commands).sum(), waiting.size());
        for (Attempt attempt : batches) {
            end(
                    attempt,
                    failure == null
                            ? results.find(attempt.batch.id()).orElse(FORGOTTEN)
                            : failed(Futures.cause(failure)));
        }
        appendMore();
    }

    private void end(Attempt attempt, ProposeResult result) {
        if (!(result instanceof ProposeResult.Unknown)) {
            attempts.remove(attempt.batch.id(), attempt);
        }
        attempt.result.complete(result);
    }

    private static ProposeResult failed(Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        return isBeforeAppending(cause) ? new ProposeResult.NotAppended(reason) : new ProposeResult.Unknown(reason);
    }

    /**
     * Returns whether Ratis throws the exception only before it changes the log. This is not true of
     * {@code NotLeaderException}, which a leader that steps down returns for entries that it has appended, nor of
     * {@code ResourceUnavailableException}, which is also thrown after appending.
     */
    private static boolean isBeforeAppending(Throwable cause) {
        return cause instanceof LeaderNotReadyException
                || cause instanceof LeaderSteppingDownException
                || cause instanceof ServerNotReadyException
                || cause instanceof StateMachineException;
    }
}
