package dev.quorumgate.cluster.log;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.view.Backlog;
import dev.quorumgate.state.view.StateView;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Resumes, on the leader, the unfinished commands in a stalled {@link Backlog}. The node that received a command
 * normally resumes it, but may have stopped. Also appends entries while the replicated tables exceed their quota,
 * because each entry shrinks them. Not thread-safe.
 */
public final class BacklogResumer {
    public static final long PAUSE_MILLIS = 500;

    private final Supplier<StateView> latest;
    private final Function<Command, CompletableFuture<Outcome>> append;
    private final BooleanSupplier leads;
    private final Supplier<TableQuota> quota;

    private long seenHash;

    public BacklogResumer(
            Supplier<StateView> latest,
            Function<Command, CompletableFuture<Outcome>> append,
            BooleanSupplier leads,
            Supplier<TableQuota> quota) {
        this.quota = quota;
        this.latest = latest;
        this.append = append;
        this.leads = leads;
    }

    /**
     * Resumes stalled commands and waits for their results; a failed command is retried by the next call. Must be
     * called every {@link #PAUSE_MILLIS} milliseconds.
     */
    public void run() {
        long hash = latest.get().backlog().hash();
        boolean isStalled = hash == seenHash;
        seenHash = hash;
        while (isStalled && !latest.get().backlog().isEmpty() && leads.getAsBoolean()) {
            for (Command step : latest.get().backlog().nextSteps()) {
                if (!isApplied(step)) {
                    return;
                }
            }
        }
        boolean goesOn = true;
        while (goesOn && hasSurplus() && leads.getAsBoolean()) {
            goesOn = isApplied(new Command.Resume(Command.Resume.TRASH));
        }
    }

    /**
     * Returns whether the replicated tables exceed their quota. Always false in older log formats, whose entries carry
     * no quota and so cannot shrink the tables.
     */
    private boolean hasSurplus() {
        StateView view = latest.get();
        return view.format() >= LogFormat.FITTING_KEYS
                && !view.history().usedQuota().fitsInto(quota.get());
    }

    private boolean isApplied(Command step) {
        return append.apply(step).handle((outcome, failure) -> failure == null).join();
    }
}
