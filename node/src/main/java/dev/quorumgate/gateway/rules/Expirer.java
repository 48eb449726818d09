package dev.quorumgate.gateway.rules;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.SeriesChangeBuilder;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.ExpiryClock;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A periodic leader task that advances the {@link ExpiryClock}, and expires the groups and series whose TTL has
 * elapsed. Writes nothing to the Raft log unless a rule sets a TTL. Not thread-safe.
 */
public final class Expirer {
    public static final long PAUSE_MILLIS = 500;

    private static final int COMMANDS_MAX = 32;

    private static final Logger logger = LoggerFactory.getLogger(Expirer.class);

    private final Supplier<StateView> latest;
    private final Function<Command, CompletableFuture<Outcome>> append;
    private final BooleanSupplier leads;
    private final LongSupplier nanoTime;

    /** The monotonic time up to which the expiry clock has been advanced, or empty after expiry was interrupted. */
    private OptionalLong counted = OptionalLong.empty();

    /**
     * Creates the task.
     *
     * @param append executes a command to completion, even if it needs several log entries
     * @param nanoTime a monotonic clock
     */
    public Expirer(
            Supplier<StateView> latest,
            Function<Command, CompletableFuture<Outcome>> append,
            BooleanSupplier leads,
            LongSupplier nanoTime) {
        this.latest = latest;
        this.append = append;
        this.leads = leads;
        this.nanoTime = nanoTime;
    }

    /**
     * Expires any groups and series that are due, and blocks until the commands complete. Must be called every
     * {@link #PAUSE_MILLIS} ms.
     */
    public void run() {
        StateView view = latest.get();
        Rules rules = view.rules().document();
        long now = nanoTime.getAsLong();
        if (rules.shortestExpiry().isEmpty() || !leads.getAsBoolean()) {
            counted = OptionalLong.empty();
        } else if (counted.isEmpty()) {
            counted = OptionalLong.of(now);
        } else if (now - counted.getAsLong() >= ExpiryClock.stepNanos(rules) / 2) {
            try {
                expire(view, now - counted.getAsLong());
                counted = OptionalLong.of(now);
            } catch (CompletionException e) {
                logger.debug("expiry is paused while the cluster accepts no pushes", e);
                counted = OptionalLong.empty();
            }
        }
    }

    private void expire(StateView view, long elapsedNanos) {
        ActiveRules later = view.rules().later(elapsedNanos);
        List<GroupingKey> due = new ArrayList<>();
        view.byKey().forEachEntry((key, group) -> {
            if (later.isDue(group)) {
                due.add(key);
            }
        });
        append.apply(new Command.Expire(view.rules().clock().nowNanos(), elapsedNanos, due))
                .join();
        if (later.document().expiresSeries()) {
            expireSeries(latest.get());
        }
    }

    /**
     * Expires series with one command per group. Several commands are kept in flight, so that they can share log
     * entries.
     */
    private void expireSeries(StateView view) {
        Deque<CompletableFuture<Outcome>> underWay = new ArrayDeque<>();
        view.byKey().forEachEntry((key, group) -> {
            SeriesChangeBuilder due = ExpiredSeriesFinder.of(group, view.rules());
            if (due.count() > 0) {
                underWay.add(append.apply(due.command(Command.SeriesAction.EXPIRE)));
            }
            if (underWay.size() > COMMANDS_MAX) {
                underWay.remove().join();
            }
        });
        underWay.forEach(CompletableFuture::join);
    }
}
