package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.quorumgate.cluster.log.BacklogResumer;
import dev.quorumgate.cluster.log.MultiEntryCommandRunner;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Applies commands to an in-memory state machine as a node would, and fails the test if a log entry does too much work.
 *
 * <p>Work is measured both by the state machine's count and by the memory that the entry allocates, which reveals work
 * that the count misses.
 */
public final class TestReplica {
    public static final long START_NANOS = Duration.ofDays(10_000).toNanos();

    /** The work limit per log entry: the entry's initial budget, one large command, and the cheap commands after it. */
    private static final long STEPS_MAX = 1_900_000;

    private static final long ALLOCATED_BYTES_PER_STEP = 200;
    private static final long ALLOCATED_BYTES_BASE = 8 << 20;

    /**
     * The fuzzer and the coverage agent rewrite each class while it is loaded, which allocates far more than an entry.
     */
    private static final boolean IS_INSTRUMENTED = System.getenv("JAZZER_FUZZ") != null
            || ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                    .anyMatch(argument -> argument.contains("org.jacoco.agent"));

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final List<Batch> log = new ArrayList<>();
    private StateView view = StateView.EMPTY;
    private long timeNanos = START_NANOS;
    private long trashBytesMax = Long.MAX_VALUE;
    private TableQuota quota = TableQuota.UNLIMITED;
    private int format = LogFormat.NEWEST;
    private long stepsMax = STEPS_MAX;
    private long steps;
    private Consumer<Command> beforeLaterStep = step -> {};

    /** Returns the state after the given pushes, which may need several log entries. */
    public static StateView viewWith(List<? extends Command> pushes) {
        TestReplica replica = new TestReplica();
        replica.timeNanos = 1;
        replica.applyAll(pushes);
        return replica.view;
    }

    public StateView view() {
        return view;
    }

    /** Returns all log entries applied so far. */
    public List<Batch> log() {
        return log;
    }

    /** Returns the work units counted since the previous call. */
    public long getAndResetWork() {
        long work = steps;
        steps = 0;
        return work;
    }

    public void advanceTime(Duration time) {
        timeNanos += time.toNanos();
    }

    public void useFormat(int newFormat) {
        format = newFormat;
    }

    /** Raises the per-entry work limit to allow requests of many megabytes. */
    void expectLargeRequests() {
        stepsMax = 10 * STEPS_MAX;
    }

    void limitTrash(long bytes) {
        trashBytesMax = bytes;
    }

    public void limitTables(TableQuota newQuota) {
        quota = newQuota;
    }

    /** Sets an action to run between the log entries of a multi-entry command. */
    void runBetweenEntries(Consumer<Command> action) {
        beforeLaterStep = action;
    }

    /** Simulates a restart by rebuilding the state as a node would load it from a snapshot. */
    public void restart() {
        view = TestStateViews.rebuild(view);
    }

    void setView(StateView loaded) {
        view = loaded;
    }

    /** Runs a command to completion, using as many log entries as it needs. */
    public Outcome run(Command command) {
        return MultiEntryCommandRunner.run(command, this::append, step -> {
                    beforeLaterStep.accept(step);
                    return append(step);
                })
                .join();
    }

    /** Applies commands in as few log entries as the work limits allow, and asserts that all are accepted. */
    public void applyAll(List<? extends Command> commands) {
        for (int i = 0; i < commands.size(); i += 500) {
            List<Command> pending = List.copyOf(commands.subList(i, Math.min(i + 500, commands.size())));
            while (!pending.isEmpty()) {
                List<Outcome> outcomes = applyEntry(pending);
                List<Command> deferred = new ArrayList<>();
                for (int j = 0; j < pending.size(); j++) {
                    if (outcomes.get(j) instanceof Outcome.Deferred) {
                        deferred.add(pending.get(j));
                    } else {
                        assertThat(outcomes.get(j)).isInstanceOf(Outcome.Accepted.class);
                    }
                }
                assertThat(deferred.size()).as("deferred commands").isLessThan(pending.size());
                pending = deferred;
            }
        }
    }

    /** Completes all paused commands, as the leader does when no node resumes them. */
    public void drainBacklog() {
        BacklogResumer resumer = new BacklogResumer(
                this::view, this::append, () -> true, () -> quota, () -> Instant.ofEpochSecond(0, timeNanos));
        resumer.run();
        resumer.run();
    }

    /** Applies the commands as a single log entry, and returns their outcomes. */
    public List<Outcome> applyEntry(List<Command> commands) {
        Batch batch = new Batch(
                view.position().appliedIndex() + 1,
                timeNanos,
                commands,
                format,
                OptionalLong.of(trashBytesMax),
                quota,
                List.of());
        long before = THREADS.getCurrentThreadAllocatedBytes();
        StateTransition transition = LogTap.apply(this, view, batch);
        long allocated = IS_INSTRUMENTED ? 0 : THREADS.getCurrentThreadAllocatedBytes() - before;
        assertThat(transition.steps()).as("steps of entry %d", batch.index()).isLessThanOrEqualTo(stepsMax);
        assertThat(allocated)
                .as("bytes that entry %d allocates in %d steps", batch.index(), transition.steps())
                .isLessThan(ALLOCATED_BYTES_BASE + ALLOCATED_BYTES_PER_STEP * transition.steps());
        log.add(batch);
        view = transition.next();
        steps += transition.steps();
        return transition.outcomes();
    }

    public CompletableFuture<Outcome> append(Command command) {
        return CompletableFuture.completedFuture(applyEntry(List.of(command)).get(0));
    }
}
