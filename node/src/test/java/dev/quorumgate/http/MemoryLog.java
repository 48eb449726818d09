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
 * An in-memory fake of the replicated log. A test controls whether commands and reads complete immediately, stay
 * pending until released, or fail. By default, each command is a separate log entry one second after the previous
 * entry; recording a refused push does not advance the time.
 */
public final class MemoryLog implements CommandLog, StateReader, AutoCloseable {
    static final String THREAD = "memory-log";

    /** The time of the first command, in Unix seconds. */
    public static final long FIRST_SECONDS = 1_700_000_000;

    private final ExecutorService thread = Executors.newSingleThreadExecutor(task -> new Thread(task, THREAD));

    private final List<Command> commands = new ArrayList<>();
    private final List<Runnable> pending = new ArrayList<>();
    private final List<BooleanSupplier> pendingWantedChecks = new ArrayList<>();
    private StateView state = StateView.EMPTY;
    private boolean holdingCommands;
    private boolean holdingReads;
    private Optional<RuntimeException> appendFailure = Optional.empty();
    private Optional<RuntimeException> readFailure = Optional.empty();
    private Optional<Outcome> fixedOutcome = Optional.empty();
    private boolean confirmed;
    private int format = LogFormat.NEWEST;
    private Optional<Supplier<Instant>> clock = Optional.empty();

    /** Timestamps subsequent commands with the given clock. */
    public synchronized void useClock(Supplier<Instant> newClock) {
        clock = Optional.of(newClock);
    }

    /**
     * Applies subsequent commands with the given log format, which must not be older than the format of earlier
     * commands.
     */
    public synchronized void useFormat(int newFormat) {
        format = newFormat;
    }

    /** Resets the state, the recorded commands, and all behavior that a test has configured. */
    public synchronized void clear() {
        state = StateView.EMPTY;
        commands.clear();
        pending.clear();
        pendingWantedChecks.clear();
        holdingCommands = false;
        holdingReads = false;
        appendFailure = Optional.empty();
        readFailure = Optional.empty();
        fixedOutcome = Optional.empty();
        confirmed = false;
        format = LogFormat.NEWEST;
        clock = Optional.empty();
    }

    /** Keeps subsequent commands and reads pending until {@link #release} is called. */
    public synchronized void holdCommandsAndReads() {
        holdingCommands = true;
        holdingReads = true;
    }

    /** Keeps subsequent reads pending until {@link #release} is called. Commands are unaffected. */
    public synchronized void holdReads() {
        holdingReads = true;
    }

    /** Keeps subsequent commands pending until {@link #release} is called. Reads are unaffected. */
    public synchronized void holdCommands() {
        holdingCommands = true;
    }

    /**
     * Completes the pending commands and reads in order, on the thread {@value #THREAD}. Later requests complete
     * immediately.
     */
    public synchronized void release() {
        holdingCommands = false;
        holdingReads = false;
        pending.forEach(thread::execute);
        pending.clear();
        pendingWantedChecks.clear();
    }

    /** Returns the number of pending commands and reads. */
    public synchronized int pendingCount() {
        return pending.size();
    }

    /** Returns the number of pending commands that their callers have abandoned. */
    public synchronized int abandonedCount() {
        return (int) pendingWantedChecks.stream()
                .filter(wanted -> !wanted.getAsBoolean())
                .count();
    }

    /** Makes subsequent commands fail with the given exception. */
    public synchronized void failAppends(RuntimeException failure) {
        appendFailure = Optional.of(failure);
    }

    /** Completes subsequent commands with the given outcome, without applying them. */
    public synchronized void stubOutcome(Outcome outcome) {
        fixedOutcome = Optional.of(outcome);
    }

    /** Makes subsequent linearizable reads fail with the given exception. */
    public synchronized void failReads(RuntimeException failure) {
        readFailure = Optional.of(failure);
    }

    public synchronized void stopFailingReads() {
        readFailure = Optional.empty();
    }

    /** Returns all submitted commands, including failed commands, but excluding records of refused pushes. */
    public synchronized List<Command> commands() {
        return commands.stream()
                .filter(command -> !(command instanceof Command.RecordRefusal))
                .toList();
    }

    /** Returns the number of submitted commands that record a refused push. */
    public synchronized int refusalCount() {
        return commands.size() - commands().size();
    }

    /**
     * Returns the grouping keys of the submitted commands, which must all be pushes, push failures or single-group
     * deletions.
     */
    public List<GroupingKey> commandKeys() {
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
        if (holdingCommands) {
            pendingWantedChecks.add(isWanted);
        }
        runOrDefer(holdingCommands, () -> {
            if (isWanted.getAsBoolean()) {
                completeCommand(command, outcome);
            } else {
                outcome.completeExceptionally(new CommandAbandonedException());
            }
        });
        return outcome;
    }

    @Override
    public synchronized CompletableFuture<StateView> readLinearizable() {
        CompletableFuture<StateView> view = new CompletableFuture<>();
        runOrDefer(holdingReads, () -> completeRead(view));
        return view;
    }

    @Override
    public synchronized Optional<Duration> timeSinceConfirmedRead() {
        return confirmed ? Optional.of(Duration.ZERO) : Optional.empty();
    }

    @Override
    public synchronized StateView latestView() {
        return state;
    }

    @Override
    public void close() {
        thread.shutdown();
    }

    private void runOrDefer(boolean shouldDefer, Runnable action) {
        if (shouldDefer) {
            pending.add(action);
        } else {
            action.run();
        }
    }

    private void completeCommand(Command command, CompletableFuture<Outcome> outcome) {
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
            long index = state.position().appliedIndex() + 1;
            Instant time =
                    clock.map(Supplier::get).orElse(Instant.ofEpochSecond(FIRST_SECONDS + index - refusalCount()));
            StateTransition transition = LogTap.apply(
                    this,
                    state,
                    new Batch(
                            index,
                            ChronoUnit.NANOS.between(Instant.EPOCH, time),
                            List.of(command),
                            format,
                            OptionalLong.of(Long.MAX_VALUE)));
            state = transition.next();
            applied = transition.outcomes().get(0);
        }
        outcome.complete(applied);
    }

    private void completeRead(CompletableFuture<StateView> view) {
        Optional<RuntimeException> failure;
        StateView latest;
        synchronized (this) {
            failure = readFailure;
            latest = state;
            confirmed |= failure.isEmpty();
        }
        if (failure.isPresent()) {
            view.completeExceptionally(failure.get());
        } else {
            view.complete(latest);
        }
    }
}
