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
 * Sends the commands of this node to the leader in batches. While a batch is being replicated, new commands wait in the
 * {@link CommandQueue}, and leave together in the next one; {@link LingerPolicy} decides when. {@link ProposalForwarder} takes a batch to
 * the next step of a push, the {@link EntryAppender} of the leader.
 *
 * <p>A batch that may be in the log is sent again with the same id until its commands time out; the leader applies it exactly
 * once. A batch that is certainly not in the log is dissolved, and its commands wait for the next batch. So a command that was
 * reported as not stored is in no batch that could still be stored.
 *
 * <p>Before each attempt, a command must still be in time and wanted. After a pause of this process, its client may have left
 * long ago, and newer pushes may have arrived through other nodes.
 *
 * <p>Only the thread {@code command-log} uses the state.
 */
public final class Batcher implements CommandLog, AutoCloseable {
    /** The number of batches that are replicated at the same time. More would only make batches smaller. */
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

    /** The number of {@link #batches}, and of those that were dissolved a moment ago. */
    private int inFlight;

    private long lastCallId;
    private boolean sweeping;

    /** The highest format of a command that was applied, which shows that all members read it. Any thread reads this. */
    private volatile int appliedFormat = LogFormat.READ_BY_ALL;

    /** Makes one attempt to replicate a batch, wherever the leader is. The future never completes exceptionally. */
    public interface Sender {
        CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout);

        /** Cancels an attempt whose clients have all disconnected, if that can still keep the batch out of the log. */
        void withdraw(CompletableFuture<ProposeResult> attempt);

        /** Ends an attempt whose timeout has passed, unless it ends by itself. */
        void endOverdue(CompletableFuture<ProposeResult> attempt);

        /** Ends hopeless attempts. Called several times a second while there are commands. */
        void check();

        /** How long this node has known no leader; zero if it knows one. */
        Duration leaderless();

        /** The index of the last entry that this node has applied. */
        long appliedIndex();

        /** The highest format of the entries that this node has applied. All members read it. */
        int logFormat();
    }

    /**
     * @param commandBytesMax size of the largest command, encoded
     * @param timeout how long a command is held and retried while the log makes no {@link CommandTimeoutPolicy}
     * @param clock for the deadlines of commands
     * @param refusal why this node must not store anything, for example because another cluster has it as a member; usually empty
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
        // During an upgrade, only a push that would be refused otherwise is packed.
        EncodedCommand encoded = CommandCodec.encode(
                command,
                sender.logFormat() >= LogFormat.CHECKS
                        ? CommandQueue.BATCH_BYTES_MAX
                        : Math.max(commandBytesMax, CommandQueue.BATCH_BYTES_MAX));
        if (encoded.size() > commandBytesMax) {
            return CompletableFuture.failedFuture(new CommandTooLargeException("it takes " + encoded.size()
                    + " bytes in the log, with the grouping labels on each metric; the limit is " + commandBytesMax));
        }
        // commands that a leader of an earlier version refuses must not delay others that may be in the log already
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

    /** The size of the commands that have no outcome yet. */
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
        // While commands wait, a timer or the end of a batch wakes this thread anyway.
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

    /** Gives each command its outcome. Those that the state machine has deferred wait for the next batch. */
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
        waiting.expireLate(clock.get()); // after a pause of this process, an old answer must not revive them
        progress.stored(clock.get());
        waiting.putBack(deferred);
        finish(batch); // before the answers, so that the next batch does not wait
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

    /** Its commands continue to wait, and its slot is free after a pause. */
    private void dissolve(BatchInFlight batch, String reason) {
        batches.remove(batch);
        waiting.setLastRefusal(reason);
        waiting.putBack(batch.commands());
        thread.later(RETRY_PAUSE_MILLIS, () -> {
            inFlight--;
            sendMore();
        });
    }

    /** The leader cannot read one of the commands. Each is sent on its own, so that only that one fails. */
    private void singleOut(BatchInFlight batch, String reason) {
        if (batch.commands().size() == 1) {
            batch.commands().get(0).fail(new NotAppendedException(reason));
        } else {
            waiting.putBack(
                    batch.commands().stream().map(PendingCommand::onItsOwn).toList());
        }
        finish(batch);
    }

    /** Disks are full, so pushes are refused, and deletions are sent with the next batch. */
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

    /** Answers commands that have timed out. Repeats while there are any commands. */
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

    /** Answers all commands that have no outcome yet. */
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
