package dev.quorumgate.cluster.raft.write;

import com.google.protobuf.ByteString;
import dev.quorumgate.cluster.log.AbandonedException;
import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.cluster.log.TooLargeException;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.Inbox;
import dev.quorumgate.common.concurrent.Moment;
import dev.quorumgate.common.concurrent.OwnerThread;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.EncodedCommand;
import dev.quorumgate.storage.codec.OutcomeCodec;
import dev.quorumgate.storage.codec.Proposal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Sends commands to the leader in batches. While a batch is being replicated, new commands wait, and leave together in the
 * next one; {@link Linger} decides when.
 *
 * <p>A batch that may be in the log is sent again with the same ids until its commands time out; the leader applies
 * it exactly once. A batch that is certainly not in the log, because of an election, is dissolved, and its commands wait for
 * the next batch. So a command that was reported as not stored is in no batch that could still be stored. If a leader of an
 * older version cannot read a batch, each command is sent separately, so that the readable ones succeed. If disks are full,
 * deletes are sent without the pushes. A command that the state machine has deferred waits for the next batch, too.
 *
 * <p>Before a command is put into a batch, and before a batch is sent again, this class checks the deadline of each command
 * and whether its client is still connected. After a pause of this process, both may have ended long ago, and newer pushes
 * may have arrived through other nodes.
 *
 * <p>Only the thread {@code command-log} uses the state.
 */
public final class Batcher implements CommandLog, AutoCloseable {
    /** The maximum number of commands in a batch. A batch with a single command may exceed the limit in bytes. */
    static final int BATCH_COMMANDS_MAX = 512;

    static final int BATCH_BYTES_MAX = 1 << 20;

    /**
     * The number of batches that are replicated at the same time. More would only make batches smaller.
     */
    private static final int IN_FLIGHT_MAX = 2;

    private static final Duration LINGER_PER_COMMAND = Duration.ofNanos(500_000);

    private static final int HELD_COMMANDS_MAX = 20_000;
    private static final long HELD_BYTES_MAX = 64L << 20;
    /** Reserves some space for small commands next to large ones. */
    private static final long HELD_BYTES_OF_SMALL_MAX = HELD_BYTES_MAX / 8 * 9;

    private static final int SMALL_BYTES = 64 << 10;
    private static final long RETRY_PAUSE_MILLIS = 20;
    private static final long SWEEP_MILLIS = 50;
    private static final Duration PATIENCE_MIN = Duration.ofMillis(100);

    /** The minimum time that a command waits for a leader, however long there has been none. */
    static final Duration WAIT_WITHOUT_LEADER_MIN = Duration.ofSeconds(1);

    /** Replaces a cancelled command in a batch: the deletion of a group that does not exist. */
    private static final EncodedCommand NO_EFFECT = CommandCodec.encode(
            new Command.Delete(GroupingKey.of(Map.of("job", "none-2f1c9a04-7d5e-4b7e-9d0a-5a8e61c0b3f7"))));

    private final int commandBytesMax;
    private final Duration timeout;
    private final Supplier<Moment> clock;
    private final Sender sender;
    private final ByteString clientId = Proposal.newClientId();
    private final OwnerThread thread = new OwnerThread("command-log");

    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final List<Sent> sentBatches = new ArrayList<>();
    private int inFlight;
    private final Inbox<Waiting> arrivals = new Inbox<>(() -> thread.run(this::sendMore));
    private final Linger linger = new Linger(LINGER_PER_COMMAND, System::nanoTime, thread::later);
    /** Why the latest batch was not stored; empty if a later one was. */
    private String lastRefusal = "";

    private long lastCallId;
    private boolean sweeping;

    /** The size of all commands without a result. Any thread may change it. */
    private final AtomicInteger heldCommands = new AtomicInteger();

    private final AtomicLong heldBytes = new AtomicLong();

    /** Makes one attempt to replicate a batch, wherever the leader is. The future never completes exceptionally. */
    public interface Sender {
        CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout);

        /** Cancels an attempt whose clients have all disconnected, if that can still keep the batch out of the log. */
        void withdraw(CompletableFuture<ProposeResult> attempt);

        /** Ends an attempt whose timeout has passed, unless it ends by itself. */
        void endOverdue(CompletableFuture<ProposeResult> attempt);

        /** Ends hopeless attempts. Called several times a second while there are commands. */
        void look();

        /** How long this node has known no leader; zero if it knows one. */
        Duration leaderless();
    }

    private record Waiting(
            EncodedCommand command,
            Moment arrived,
            BooleanSupplier isWanted,
            CompletableFuture<Outcome> outcome,
            boolean alone) {
        /** The same command in a separate batch. */
        Waiting onItsOwn() {
            return new Waiting(command, arrived, isWanted, outcome, true);
        }

        boolean mayShareABatchWith(Waiting other) {
            return !alone && !other.alone;
        }
    }

    /** A batch that is being sent, or was sent and may be in the log. The outcome of its commands is unknown. */
    private static final class Sent {
        Proposal proposal;
        final List<Waiting> commands;
        boolean mayBeAppended;
        /** The timeout of the next attempt. */
        Duration patience = RaftSettings.TRY_TIMEOUT;

        CompletableFuture<ProposeResult> attempt = new CompletableFuture<>();
        Moment attemptBegun = Moment.now();
        Duration attemptTimeout = Duration.ZERO;

        String lastReason = "";

        Sent(Proposal proposal, List<Waiting> commands) {
            this.proposal = proposal;
            this.commands = commands;
        }
    }

    /**
     * Starts a batcher.
     *
     * @param commandBytesMax size of the largest command, encoded
     * @param timeout how long a command is held and retried
     */
    public Batcher(int commandBytesMax, Duration timeout, Sender sender) {
        this(commandBytesMax, timeout, Moment::now, sender);
    }

    /**
     * @param clock for the deadlines of commands
     */
    Batcher(int commandBytesMax, Duration timeout, Supplier<Moment> clock, Sender sender) {
        this.commandBytesMax = commandBytesMax;
        this.timeout = timeout;
        this.clock = clock;
        this.sender = sender;
    }

    @Override
    public CompletableFuture<Outcome> append(Command command, BooleanSupplier isWanted) {
        EncodedCommand encoded = CommandCodec.encode(command);
        int bytes = encoded.size();
        if (bytes > commandBytesMax) {
            return CompletableFuture.failedFuture(new TooLargeException("it takes " + bytes
                    + " bytes in the log, with the grouping labels on each metric; the limit is " + commandBytesMax));
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        Futures.whenDone(outcome, (done, failure) -> {
            heldCommands.decrementAndGet();
            heldBytes.addAndGet(-bytes);
        });
        int commandsNow = heldCommands.incrementAndGet();
        long bytesNow = heldBytes.addAndGet(bytes);
        if (commandsNow > HELD_COMMANDS_MAX
                || bytesNow > (bytes <= SMALL_BYTES ? HELD_BYTES_OF_SMALL_MAX : HELD_BYTES_MAX)) {
            outcome.completeExceptionally(new NotAppendedException(
                    "this node holds " + (commandsNow - 1) + " other pushes with " + (bytesNow - bytes) + " bytes"));
            return outcome;
        }
        // commands that a leader of an earlier version refuses must not delay others that may be in the log already
        boolean alone = encoded.format() > CommandCodec.FIRST_PROMISED_FORMAT;
        Waiting arrived = new Waiting(encoded, clock.get(), isWanted, outcome, alone);
        if (!arrivals.add(arrived)) {
            outcome.completeExceptionally(new NotAppendedException("this node is stopping"));
        }
        return outcome;
    }

    /** Completes all commands that have no result yet. */
    @Override
    public void close() {
        arrivals.close();
        thread.run(() -> {
            arrivals.drainTo(waiting);
            for (Waiting each : waiting) {
                each.outcome.completeExceptionally(new NotAppendedException("this node is stopping"));
            }
            waiting.clear();
            for (Sent batch : sentBatches) {
                batch.commands.forEach(each -> expire(each, "this node is stopping"));
            }
        });
        thread.close();
    }

    private void sendMore() {
        arrivals.drainTo(waiting);
        while (inFlight < IN_FLIGHT_MAX && !waiting.isEmpty() && !lingers()) {
            List<Waiting> commands = nextCommands();
            if (!commands.isEmpty()) {
                byte[] entry = CommandCodec.encode(
                        commands.stream().map(Waiting::command).toList());
                Sent batch = new Sent(new Proposal(new Proposal.Id(clientId, ++lastCallId), entry), commands);
                sentBatches.add(batch);
                inFlight++;
                linger.sent();
                send(batch);
            }
        }
        // While commands wait, a timer or the end of a batch wakes this thread anyway.
        int enough = inFlight > 0 ? Linger.ENOUGH_COMMANDS : Math.min(linger.expected(), Linger.ENOUGH_COMMANDS);
        int missing = inFlight < IN_FLIGHT_MAX ? Math.max(1, enough - waiting.size()) : Integer.MAX_VALUE;
        arrivals.wakeAt(waiting.isEmpty() ? 1 : missing);
        sweepLater();
    }

    private boolean lingers() {
        boolean isFull = waiting.size() >= Linger.ENOUGH_COMMANDS || heldBytes.get() >= BATCH_BYTES_MAX;
        return !isFull && linger.holds(waiting.size(), inFlight, this::sendMore);
    }

    private List<Waiting> nextCommands() {
        Moment now = clock.get();
        Duration patience = patienceOfUnsent();
        List<Waiting> commands = new ArrayList<>();
        int bytes = 0;
        for (Waiting next = waiting.peek(); next != null; next = waiting.peek()) {
            boolean fits = commands.size() < BATCH_COMMANDS_MAX
                    && bytes + next.command.size() <= BATCH_BYTES_MAX
                    && (commands.isEmpty() || next.mayShareABatchWith(commands.get(0)));
            if (!fits && !commands.isEmpty()) {
                break;
            }
            waiting.remove();
            if (isLate(next, now, patience)) {
                endUnsent(next, now);
            } else if (!next.isWanted.getAsBoolean()) {
                next.outcome.completeExceptionally(new AbandonedException());
            } else {
                bytes += next.command.size();
                commands.add(next);
            }
        }
        return commands;
    }

    private void send(Sent batch) {
        batch.attemptBegun = clock.get();
        batch.attemptTimeout = patience(batch);
        CompletableFuture<ProposeResult> sent;
        try {
            sent = sender.send(batch.proposal, batch.attemptTimeout);
        } catch (RuntimeException e) {
            sent = CompletableFuture.failedFuture(e);
        }
        batch.attempt = sent;
        Futures.whenDone(
                sent,
                (result, failure) -> thread.run(() -> settle(
                        batch, result == null ? new ProposeResult.Unknown("sending failed: " + failure) : result)));
    }

    /**
     * At most until the deadline of its commands. After that, they are reported as unknown, and might enter the log after
     * newer pushes.
     */
    private Duration patience(Sent batch) {
        Moment now = clock.get();
        Duration left = batch.commands.stream()
                .map(each -> timeout.minus(each.arrived.until(now)))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        Duration most = left.compareTo(PATIENCE_MIN) > 0 ? left : PATIENCE_MIN;
        return batch.patience.compareTo(most) < 0 ? batch.patience : most;
    }

    private void settle(Sent batch, ProposeResult result) {
        if (result instanceof ProposeResult.Applied applied) {
            lastRefusal = "";
            arrivals.drainTo(waiting);
            linger.ended(batch.commands.size(), waiting.size());
            answer(batch, applied);
        } else if (result instanceof ProposeResult.Unknown unknown) {
            batch.mayBeAppended = true;
            if (batch.patience.compareTo(RaftSettings.TRY_TIMEOUT_MAX) < 0) {
                batch.patience = batch.patience.multipliedBy(2); // the network may be slow
            }
            batch.lastReason = unknown.reason();
            sendAgain(batch);
        } else if (batch.mayBeAppended) {
            batch.lastReason = ((ProposeResult.Refused) result).reason();
            sendAgain(batch);
        } else if (result instanceof ProposeResult.Unreadable unreadable) {
            singleOut(batch, unreadable.reason());
        } else if (result instanceof ProposeResult.NoSpace noSpace) {
            goOnWithoutPushes(batch, noSpace.reason());
        } else if (result instanceof ProposeResult.NotAppended refused) {
            lastRefusal = refused.reason();
            dissolve(batch);
        }
    }

    private void answer(Sent batch, ProposeResult.Applied applied) {
        List<Outcome> outcomes;
        try {
            outcomes = OutcomeCodec.decode(applied.outcomes(), batch.commands.size());
        } catch (IOException e) {
            finish(batch);
            batch.commands.forEach(each -> each.outcome.completeExceptionally(
                    new OutcomeUnknownException("stored, and the leader's answer is damaged: " + e.getMessage())));
            return;
        }
        if (outcomes.stream().allMatch(Outcome.Deferred.class::isInstance)) {
            lastRefusal = "the cluster is busy with other large requests";
            dissolve(batch);
            return;
        }
        for (int i = batch.commands.size() - 1; i >= 0; i--) {
            if (outcomes.get(i) instanceof Outcome.Deferred
                    && !batch.commands.get(i).outcome.isDone()) {
                waiting.addFirst(batch.commands.get(i));
            }
        }
        finish(batch); // before the answers, so that the next batch does not wait
        for (int i = 0; i < batch.commands.size(); i++) {
            if (outcomes.get(i) instanceof Outcome.Forgotten) {
                expire(batch.commands.get(i), "the leader no longer has the result");
            } else if (!(outcomes.get(i) instanceof Outcome.Deferred)) {
                batch.commands.get(i).outcome.complete(outcomes.get(i));
            }
        }
    }

    /**
     * Sends a batch again after a pause. It replaces commands that were cancelled meanwhile, because this attempt might
     * store them after newer pushes. If an earlier attempt was stored, the leader returns the results of that one, so each
     * command keeps its place.
     */
    private void sendAgain(Sent batch) {
        thread.later(RETRY_PAUSE_MILLIS, () -> {
            expireLate(batch, clock.get());
            for (Waiting each : batch.commands) {
                if (!each.outcome.isDone() && !each.isWanted.getAsBoolean()) {
                    expire(each, "it was given up: " + batch.lastReason);
                }
            }
            if (batch.commands.stream().allMatch(each -> each.outcome.isDone())) {
                finish(batch);
                return;
            }
            if (batch.commands.stream().anyMatch(each -> each.outcome.isDone())) {
                byte[] entry = CommandCodec.encode(batch.commands.stream()
                        .map(each -> each.outcome.isDone() ? NO_EFFECT : each.command)
                        .toList());
                batch.proposal = new Proposal(batch.proposal.id(), entry);
            }
            send(batch);
        });
    }

    /** Its commands continue to wait, and its slot is free after a pause. */
    private void dissolve(Sent batch) {
        sentBatches.remove(batch);
        for (int i = batch.commands.size() - 1; i >= 0; i--) {
            if (!batch.commands.get(i).outcome.isDone()) {
                waiting.addFirst(batch.commands.get(i));
            }
        }
        thread.later(RETRY_PAUSE_MILLIS, () -> {
            inFlight--;
            sendMore();
        });
    }

    /**
     * The leader cannot read one of its commands, and would refuse it again. That command is answered, and the others are
     * sent without it.
     */
    private void singleOut(Sent batch, String reason) {
        if (batch.commands.size() == 1) {
            batch.commands.get(0).outcome.completeExceptionally(new NotAppendedException(reason));
        } else {
            for (int i = batch.commands.size() - 1; i >= 0; i--) {
                if (!batch.commands.get(i).outcome.isDone()) {
                    waiting.addFirst(batch.commands.get(i).onItsOwn());
                }
            }
        }
        finish(batch);
    }

    /** Pushes are refused, and deletes are sent with the next batch. */
    private void goOnWithoutPushes(Sent batch, String reason) {
        for (int i = batch.commands.size() - 1; i >= 0; i--) {
            Waiting each = batch.commands.get(i);
            if (each.command.stores()) {
                each.outcome.completeExceptionally(new StoreFullException(reason));
            } else if (!each.outcome.isDone()) {
                waiting.addFirst(each);
            }
        }
        finish(batch);
    }

    private void finish(Sent batch) {

        sentBatches.remove(batch);
        inFlight--;
        sendMore();
    }

    /** Completes commands that have timed out. Repeats while there are any commands. */
    private void sweepLater() {
        if (!sweeping && !(waiting.isEmpty() && sentBatches.isEmpty())) {
            sweeping = true;
            thread.later(SWEEP_MILLIS, this::sweep);
        }
    }

    private void sweep() {
        sweeping = false;
        arrivals.drainTo(waiting);
        Moment now = clock.get();
        Duration patience = patienceOfUnsent();
        waiting.removeIf(each -> {
            boolean isLate = isLate(each, now, patience);
            if (isLate) {
                endUnsent(each, now);
            }
            return isLate;
        });
        for (Sent batch : sentBatches) {
            expireLate(batch, now);
            List<Waiting> open = batch.commands.stream()
                    .filter(each -> !each.outcome.isDone())
                    .toList();
            if (!open.isEmpty() && open.stream().noneMatch(each -> each.isWanted.getAsBoolean())) {
                sender.withdraw(batch.attempt); // it might still succeed, after newer pushes
            }
            if (batch.attemptBegun.until(now).compareTo(batch.attemptTimeout) >= 0) {
                sender.endOverdue(batch.attempt);
            }
        }
        sender.look();
        sendMore();
    }

    private static boolean isLate(Waiting each, Moment now, Duration patience) {
        return each.arrived.until(now).compareTo(patience) >= 0;
    }

    /**
     * How long to hold a command that is not in the log. This includes the time without a leader before it arrived, so that
     * a load balancer that tries one node after the other gets an answer before its client gives up.
     */
    private Duration patienceOfUnsent() {
        boolean isShort = sender.leaderless().compareTo(timeout) >= 0 && WAIT_WITHOUT_LEADER_MIN.compareTo(timeout) < 0;
        return isShort ? WAIT_WITHOUT_LEADER_MIN : timeout;
    }

    private void endUnsent(Waiting late, Moment now) {
        late.outcome.completeExceptionally(new NotAppendedException("it waited "
                + late.arrived.until(now).toSeconds() + " s"
                + (lastRefusal.isEmpty() ? " for earlier pushes" : ": " + lastRefusal)));
    }

    private void expireLate(Sent batch, Moment now) {
        for (Waiting each : batch.commands) {
            if (isLate(each, now, timeout)) {
                expire(each, "no answer in " + timeout.toSeconds() + " s: " + batch.lastReason);
            }
        }
    }

    private static void expire(Waiting sent, String reason) {
        sent.outcome.completeExceptionally(new OutcomeUnknownException(reason));
    }
}
