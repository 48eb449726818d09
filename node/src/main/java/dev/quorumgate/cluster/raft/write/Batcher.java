package dev.quorumgate.cluster.raft.write;

import com.google.protobuf.ByteString;
import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.CommandTooLargeException;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.common.concurrent.BatchingQueue;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.PauseDetector;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.EncodedCommand;
import dev.quorumgate.storage.codec.OutcomeCodec;
import dev.quorumgate.storage.codec.Proposal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Sends this node's commands to the leader in batches. While a batch is being replicated, new commands accumulate in
 * the {@link CommandQueue}, and {@link LingerPolicy} decides when to send them. {@link ProposalForwarder} delivers each
 * batch to the leader's {@link EntryAppender}.
 *
 * <p>A batch that may be in the log is retried with the same ID until its commands time out; the leader applies it
 * exactly once. A batch that is definitely not in the log is discarded, and its commands return to the queue. A command
 * that was reported as not stored can therefore never be stored later.
 *
 * <p>Timed-out and abandoned commands are dropped before each attempt. After a process pause, their clients may have
 * left long ago, and newer pushes may have arrived through other nodes.
 *
 * <p>The mutable state is confined to the {@code command-log} thread.
 */
public final class Batcher implements CommandLog, AutoCloseable {
    /**
     * The maximum number of batches that are replicated concurrently. A higher limit would only make batches smaller.
     */
    private static final int IN_FLIGHT_MAX = 2;

    private static final Duration LINGER_PER_COMMAND = Duration.ofNanos(500_000);
    private static final long RETRY_PAUSE_MILLIS = 20;
    private static final long SWEEP_MILLIS = 50;
    private static final String STOPPING = "this node is stopping";

    private final int commandBytesMax;
    private final Supplier<SuspendAwareInstant> clock;
    private final Supplier<Optional<String>> refusal;
    private final Sender sender;
    private final ByteString clientId = Proposal.newClientId();
    private final PendingCommandLimiter held =
            new PendingCommandLimiter(HeapBudgets.ofThisProcess().bytesOf(HeapBudgets.Part.COMMANDS));
    private final CommandTimeoutPolicy progress;
    private final SingleThreadExecutor thread = new SingleThreadExecutor("command-log");
    private final BatchingQueue<PendingCommand> arrivals = new BatchingQueue<>(() -> thread.run(this::sendMore));
    private final LingerPolicy linger = new LingerPolicy(LINGER_PER_COMMAND, System::nanoTime, thread::later);
    private final CommandQueue waiting;
    private final List<BatchInFlight> batches = new ArrayList<>();

    /** The size of {@link #batches}, plus the discarded batches whose retry delay has not yet elapsed. */
    private int inFlight;

    private long lastCallId;
    private boolean sweeping;

    /** The highest log format of any applied command, which all members can therefore read. Read by any thread. */
    private volatile int appliedFormat = LogFormat.READ_BY_ALL;

    /**
     * Delivers batches to the current leader, one attempt per call. The returned futures never complete exceptionally.
     */
    public interface Sender {
        CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout);

        /** Cancels an attempt whose clients have all disconnected, if that can still keep the batch out of the log. */
        void withdraw(CompletableFuture<ProposeResult> attempt);

        /** Completes an attempt whose timeout has elapsed, unless the attempt enforces its own deadline. */
        void endOverdue(CompletableFuture<ProposeResult> attempt);

        /**
         * Aborts the attempts that may never get a response. Called several times per second while commands are
         * pending.
         */
        void check();

        /** Returns how long this node has been without a known leader, or zero if it knows the leader. */
        Duration leaderless();

        /** Returns the index of the last log entry that this node has applied. */
        long appliedIndex();

        /**
         * Returns the highest log format of the entries that this node has applied. All members can read this format.
         */
        int logFormat();
    }

    /**
     * Creates a batcher.
     *
     * @param commandBytesMax the maximum encoded size of a command
     * @param timeout how long a command is queued and retried while the log makes no progress; see
     *     {@link CommandTimeoutPolicy}
     * @param clock the clock for command deadlines
     * @param refusal supplies the reason why this node must reject all writes, for example because another cluster
     *     lists it as a member; normally empty
     */
    public Batcher(
            int commandBytesMax,
            Duration timeout,
            Supplier<SuspendAwareInstant> clock,
            Supplier<Optional<String>> refusal,
            Sender sender) {
        this.commandBytesMax = commandBytesMax;
        this.clock = clock;
        this.refusal = refusal;
        this.sender = sender;
        this.progress = new CommandTimeoutPolicy(timeout, clock.get(), PauseDetector.ofThisProcess()::endedWithin);
        this.waiting = new CommandQueue(timeout, progress, sender::leaderless, refusal);
    }

    @Override
    public CompletableFuture<Outcome> append(Command command, Duration waited, BooleanSupplier isWanted) {
        // During an upgrade, a push is compressed only if it would otherwise be rejected.
        EncodedCommand encoded = CommandCodec.encode(
                command,
                sender.logFormat() >= LogFormat.CHECKS
                        ? CommandQueue.BATCH_BYTES_MAX
                        : Math.max(commandBytesMax, CommandQueue.BATCH_BYTES_MAX));
        if (encoded.size() > commandBytesMax) {
            return CompletableFuture.failedFuture(new CommandTooLargeException("it takes " + encoded.size()
                    + " bytes in the log, with the grouping labels on each metric; the limit is " + commandBytesMax));
        }
        // A command that an older leader rejects must not delay others, which may already be in the log.
        boolean alone = encoded.format() > appliedFormat || encoded.unpackedBytes() > 0;
        PendingCommand arrived = new PendingCommand(
                encoded,
                progress.arrival(clock.get(), waited),
                () -> refusal.get().isEmpty() && isWanted.getAsBoolean(),
                new CompletableFuture<>(),
                alone);
        held.hold(arrived);
        if (!arrived.isAnswered() && !arrivals.add(arrived)) {
            arrived.fail(new NotAppendedException(STOPPING));
        }
        return arrived.outcome();
    }

    /** Returns the total size of the commands that have no outcome yet. */
    public long heldBytes() {
        return held.bytes();
    }

    private void sendMore() {
        waiting.addFrom(arrivals);
        while (inFlight < IN_FLIGHT_MAX && !waiting.isEmpty() && !lingers()) {
            List<PendingCommand> commands = waiting.takeBatch(clock.get());
            if (!commands.isEmpty()) {
                BatchInFlight batch = new BatchInFlight(new Proposal.Id(clientId, ++lastCallId), commands, progress);
                batches.add(batch);
                inFlight++;
                linger.sent();
                send(batch);
            }
        }
        // While commands are queued, a timer or a completed batch wakes this thread anyway.
        int enough =
                inFlight > 0 ? LingerPolicy.ENOUGH_COMMANDS : Math.min(linger.expected(), LingerPolicy.ENOUGH_COMMANDS);
        int missing = inFlight < IN_FLIGHT_MAX ? Math.max(1, enough - waiting.size()) : Integer.MAX_VALUE;
        arrivals.wakeAt(waiting.isEmpty() ? 1 : missing);
        sweepLater();
    }

    private boolean lingers() {
        boolean isFull = waiting.size() >= LingerPolicy.ENOUGH_COMMANDS || held.bytes() >= CommandQueue.BATCH_BYTES_MAX;
        return !isFull && linger.holds(waiting.size(), inFlight, this::sendMore);
    }

    private void send(BatchInFlight batch) {
        Futures.whenDone(
                batch.send(sender, clock.get()),
                (result, failure) -> thread.run(() -> settle(
                        batch, result == null ? new ProposeResult.Unknown("sending failed: " + failure) : result)));
    }

    private void settle(BatchInFlight batch, ProposeResult result) {
        if (result instanceof ProposeResult.Applied applied) {
            waiting.setLastRefusal("");
            appliedFormat =
                    Math.max(appliedFormat, batch.commands().get(0).command().format());
            waiting.addFrom(arrivals);
            linger.ended(batch.commands().size(), batch.commands().size(), waiting.size());
            answer(batch, applied);
            return;
        }
        batch.failed(result);
        if (batch.mayBeInLog()) {
            thread.later(RETRY_PAUSE_MILLIS, () -> sendAgain(batch));
        } else if (result instanceof ProposeResult.Unreadable unreadable) {
            singleOut(batch, unreadable.reason());
        } else if (result instanceof ProposeResult.NoSpace noSpace) {
            goOnWithoutPushes(batch, noSpace.reason());
        } else if (result instanceof ProposeResult.NotAppended refused) {
            dissolve(batch, refused.reason());
        }
    }

    /**
     * Completes the commands of an applied batch with their outcomes, and requeues the commands that the state machine
     * deferred.
     */
    private void answer(BatchInFlight batch, ProposeResult.Applied applied) {
        List<PendingCommand> commands = batch.commands();
        List<Outcome> outcomes;
        try {
            outcomes = OutcomeCodec.decode(applied.outcomes(), commands.size());
        } catch (IOException e) {
            finish(batch);
            batch.giveUp("stored, but the leader's response is damaged: " + e.getMessage());
            return;
        }
        List<PendingCommand> deferred = IntStream.range(0, commands.size())
                .filter(i -> outcomes.get(i) instanceof Outcome.Deferred)
                .mapToObj(commands::get)
                .toList();
        if (deferred.size() == commands.size()) {
            dissolve(batch, "the cluster is busy with other large requests");
            return;
        }
        waiting.expireLate(clock.get()); // after a process pause, a stale response must not extend their deadlines
        progress.stored(clock.get());
        waiting.putBack(deferred);
        finish(batch); // first, so that the next batch does not wait for the callbacks
        for (int i = 0; i < commands.size(); i++) {
            if (outcomes.get(i) instanceof Outcome.Forgotten) {
                commands.get(i).fail(new OutcomeUnknownException("the leader no longer has the result"));
            } else if (!(outcomes.get(i) instanceof Outcome.Deferred)) {
                commands.get(i).outcome().complete(outcomes.get(i));
            }
        }
    }

    private void sendAgain(BatchInFlight batch) {
        if (batch.prepareRetry(clock.get())) {
            send(batch);
        } else {
            finish(batch);
        }
    }

    /** Discards the batch, returns its commands to the queue, and frees its in-flight slot after the retry delay. */
    private void dissolve(BatchInFlight batch, String reason) {
        batches.remove(batch);
        waiting.setLastRefusal(reason);
        waiting.putBack(batch.commands());
        thread.later(RETRY_PAUSE_MILLIS, () -> {
            inFlight--;
            sendMore();
        });
    }

    /**
     * Splits a batch that contains an unsupported command into single-command batches, so that only the unsupported
     * command fails.
     */
    private void singleOut(BatchInFlight batch, String reason) {
        if (batch.commands().size() == 1) {
            batch.commands().get(0).fail(new NotAppendedException(reason));
        } else {
            waiting.putBack(
                    batch.commands().stream().map(PendingCommand::onItsOwn).toList());
        }
        finish(batch);
    }

    /** Handles a batch that was rejected for lack of disk space: fails its pushes, and requeues its deletions. */
    private void goOnWithoutPushes(BatchInFlight batch, String reason) {
        for (PendingCommand each : batch.commands()) {
            if (each.command().stores()) {
                each.fail(new StoreFullException(reason));
            }
        }
        waiting.putBack(batch.commands());
        finish(batch);
    }

    private void finish(BatchInFlight batch) {
        batches.remove(batch);
        inFlight--;
        sendMore();
    }

    private void sweepLater() {
        if (!sweeping && !(waiting.isEmpty() && batches.isEmpty())) {
            sweeping = true;
            thread.later(SWEEP_MILLIS, this::sweep);
        }
    }

    /** Fails the commands that have timed out. Runs periodically while any command is pending. */
    private void sweep() {
        sweeping = false;
        waiting.addFrom(arrivals);
        SuspendAwareInstant now = clock.get();
        progress.busy(now, sender.appliedIndex());
        waiting.expireLate(now);
        batches.forEach(batch -> batch.sweep(sender, now));
        sender.check();
        sendMore();
    }

    /** Fails all pending commands, and stops the batcher's thread. */
    @Override
    public void close() {
        arrivals.close();
        thread.run(() -> {
            waiting.addFrom(arrivals);
            waiting.failAll(STOPPING);
            batches.forEach(batch -> batch.giveUp(STOPPING));
        });
        thread.close();
    }
}
