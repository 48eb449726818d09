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
 * On the leader: works off the {@link Backlog} if no other node does. The node that received a command usually resumes it, but that node may have
 * stopped. It also appends entries while the tables exceed their quota, because each entry shrinks them. For one thread.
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

    /** Is to be called after each pause. It waits for its commands, and leaves a failed one to the next call. */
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

    /** Older entries state no quota, so more of them would not help. */
    private boolean hasSurplus() {
        StateView view = latest.get();
        return view.format() >= LogFormat.FITTING_KEYS
                && !view.history().usedQuota().fitsInto(quota.get());
    }

    private boolean isApplied(Command step) {
        return append.apply(step).handle((outcome, failure) -> failure == null).join();
    }
}
