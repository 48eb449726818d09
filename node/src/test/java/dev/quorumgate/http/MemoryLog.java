package dev.quorumgate.http;

import dev.quorumgate.cluster.log.CommandAbandonedException;
import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.LogTap;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Takes the place of replication, in memory and under the control of a test. Commands and reads are answered immediately,
 * held until they are released, or failed. Each command is a separate log entry, one second after the previous one; the record of a refusal takes no time.
 */
public final class MemoryLog implements CommandLog, StateReader, AutoCloseable {
    static final String THREAD = "memory-log";

    /** The time of the first command, Unix seconds. */
    public static final long FIRST_SECONDS = 1_700_000_000;

    private final ExecutorService thread = Executors.newSingleThreadExecutor(task -> new Thread(task, THREAD));

    private final List<Command> commands = new ArrayList<>();
    private final List<Runnable> held = new ArrayList<>();
    private final List<BooleanSupplier> heldWanted = new ArrayList<>();
    private StateView groups = StateView.EMPTY;
    private boolean holding;
    private boolean holdingReads;
    private Optional<RuntimeException> appendFailure = Optional.empty();
    private Optional<RuntimeException> readFailure = Optional.empty();
    private Optional<Outcome> fixedOutcome = Optional.empty();
    private boolean confirmed;
    private int format = LogFormat.NEWEST;
    private Optional<Supplier<Instant>> clock = Optional.empty();

    /** Takes the times of further commands from a clock. */
    public synchronized void useClock(Supplier<Instant> other) {
        clock = Optional.of(other);
    }

    /** Applies further commands by the rules of this format, which must not be lower than before. */
    public synchronized void useFormat(int other) {
        format = other;
    }

    /** Forgets everything, also what a test has told it to do. */
    public synchronized void clear() {
        groups = StateView.EMPTY;
        commands.clear();
        held.clear();
        heldWanted.clear();
        holding = false;
        holdingReads = false;
        appendFailure = Optional.empty();
        readFailure = Optional.empty();
        fixedOutcome = Optional.empty();
        confirmed = false;
        format = LogFormat.NEWEST;
        clock = Optional.empty();
    }

    /** Answers nothing from now on, neither commands nor reads. */
    public synchronized void hold() {
        holding = true;
        holdingReads = true;
    }

    /** Answers no commands from now on. */
    public synchronized void holdCommands() {
        holding = true;
    }

    /** Answers the held requests, in order and from the thread {@value #THREAD}, and all later ones immediately. */
    public synchronized void release() {
        holding = false;
        holdingReads = false;
        held.forEach(thread::execute);
        held.clear();
        heldWanted.clear();
    }

    /** How many commands and reads are held. */
    public synchronized int heldCount() {
        return held.size();
    }

    /** How many of the commands that are held are not wanted any more. */
    public synchronized int unwantedCount() {
        return (int)
                heldWanted.stream().filter(wanted -> !wanted.getAsBoolean()).count();
    }

    /** Fails commands from now on. */
    public synchronized void failAppends(RuntimeException failure) {
        appendFailure = Optional.of(failure);
    }

    /** Gives all further commands this outcome, and does not apply them. */
    public synchronized void answerWith(Outcome outcome) {
        fixedOutcome = Optional.of(outcome);
    }

    /** Fails reads from now on. */
    public synchronized void failReads(RuntimeException failure) {
        readFailure = Optional.of(failure);
    }

    /** Answers reads again. */
    public synchronized void healReads() {
        readFailure = Optional.empty();
    }

    /** All commands that came, failed ones too, except the records of refusals. */
    public synchronized List<Command> commands() {
        return commands.stream()
                .filter(command -> !(command instanceof Command.NoteRefusal))
                .toList();
    }

    /** The number of refusals that were to be recorded. */
    public synchronized int refusalCount() {
        return commands.size() - commands().size();
    }

    /** The keys of the pushes, failures and single deletions that came. */
    public List<GroupingKey> keys() {
        return commands().stream().map(MemoryLog::keyOf).toList();
    }

    private static GroupingKey keyOf(Command command) {
        if (command instanceof Command.Push push) {
            return push.key();
        }
        return command instanceof Command.RecordFailure failure ? failure.key() : ((Command.Delete) command).key();
    }

    @Override
    public synchronized CompletableFuture<Outcome> append(Command command, Duration waited, BooleanSupplier isWanted) {
        commands.add(command instanceof Command.Request request ? request.command() : command);
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        if (holding) {
            heldWanted.add(isWanted);
        }
        whenLetGo(holding, () -> {
            if (isWanted.getAsBoolean()) {
                answer(command, outcome);
            } else {
                outcome.completeExceptionally(new CommandAbandonedException());
            }
        });
        return outcome;
    }

    @Override
    public synchronized CompletableFuture<StateView> linearizable() {
        CompletableFuture<StateView> view = new CompletableFuture<>();
        whenLetGo(holdingReads, () -> answer(view));
        return view;
    }

    @Override
    public synchronized Optional<Duration> sinceConfirmed() {
        return confirmed ? Optional.of(Duration.ZERO) : Optional.empty();
    }

    @Override
    public synchronized StateView latest() {
        return groups;
    }

    @Override
    public void close() {
        thread.shutdown();
    }

    private void whenLetGo(boolean isHeld, Runnable action) {
        if (isHeld) {
            held.add(action);
        } else {
            action.run();
        }
    }

    private void answer(Command command, CompletableFuture<Outcome> outcome) {
        Outcome applied;
        synchronized (this) {
            if (appendFailure.isPresent()) {
                outcome.completeExceptionally(appendFailure.get());
                return;
            }
            if (fixedOutcome.isPresent()) {
                outcome.complete(fixedOutcome.get());
                return;
            }
            long index = groups.position().appliedIndex() + 1;
            Instant time =
                    clock.map(Supplier::get).orElse(Instant.ofEpochSecond(FIRST_SECONDS + index - refusalCount()));
            StateTransition step = LogTap.apply(
                    this,
                    groups,
                    new Batch(
                            index,
                            ChronoUnit.NANOS.between(Instant.EPOCH, time),
                            List.of(command),
                            format,
                            OptionalLong.of(Long.MAX_VALUE)));
            groups = step.next();
            applied = step.outcomes().get(0);
        }
        outcome.complete(applied);
    }

    private void answer(CompletableFuture<StateView> view) {
        Optional<RuntimeException> failure;
        StateView latest;
        synchronized (this) {
            failure = readFailure;
            latest = groups;
            confirmed |= failure.isEmpty();
        }
        if (failure.isPresent()) {
            view.completeExceptionally(failure.get());
        } else {
            view.complete(latest);
        }
    }
}
