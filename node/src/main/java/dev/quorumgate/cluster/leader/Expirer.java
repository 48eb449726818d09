package dev.quorumgate.cluster.leader;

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
    public static final long INTERVAL_MILLIS = 500;

    private static final int IN_FLIGHT_MAX = 32;

    private static final Logger logger = LoggerFactory.getLogger(Expirer.class);

    private final Supplier<StateView> latestView;
    private final Function<Command, CompletableFuture<Outcome>> append;
    private final BooleanSupplier isLeader;
    private final LongSupplier nanoTime;

    /** The monotonic time up to which the expiry clock has been advanced, or empty after expiry was interrupted. */
    private OptionalLong countedUntilNanos = OptionalLong.empty();

    /**
     * Creates the task.
     *
     * @param append executes a command to completion, even if it needs several log entries
     * @param nanoTime a monotonic clock
     */
    public Expirer(
            Supplier<StateView> latestView,
            Function<Command, CompletableFuture<Outcome>> append,
            BooleanSupplier isLeader,
            LongSupplier nanoTime) {
        this.latestView = latestView;
        this.append = append;
        this.isLeader = isLeader;
        this.nanoTime = nanoTime;
    }

    /**
     * Expires any groups and series that are due, and blocks until the commands complete. Must be called every
     * {@link #INTERVAL_MILLIS} ms.
     */
    public void run() {
        StateView view = latestView.get();
        Rules rules = view.rules().document();
        long now = nanoTime.getAsLong();
        if (rules.shortestExpiry().isEmpty() || !isLeader.getAsBoolean()) {
            countedUntilNanos = OptionalLong.empty();
        } else if (countedUntilNanos.isEmpty()) {
            countedUntilNanos = OptionalLong.of(now);
        } else if (now - countedUntilNanos.getAsLong() >= ExpiryClock.maxTickNanos(rules) / 2) {
            try {
                expire(view, now - countedUntilNanos.getAsLong());
                countedUntilNanos = OptionalLong.of(now);
            } catch (CompletionException e) {
                logger.debug("expiry is paused while the cluster accepts no pushes", e);
                countedUntilNanos = OptionalLong.empty();
            }
        }
    }

    private void expire(StateView view, long elapsedNanos) {
        ActiveRules advancedRules = view.rules().advanceClock(elapsedNanos);
        List<GroupingKey> expiredKeys = new ArrayList<>();
        view.byKey().forEachEntry((key, group) -> {
            if (advancedRules.isExpiryDue(group)) {
                expiredKeys.add(key);
            }
        });
        append.apply(new Command.Expire(view.rules().clock().nowNanos(), elapsedNanos, expiredKeys))
                .join();
        if (advancedRules.document().expiresSeries()) {
            expireSeries(latestView.get());
        }
    }

    /**
     * Expires series with one command per group. Several commands are kept in flight, so that they can share log
     * entries.
     */
    private void expireSeries(StateView view) {
        Deque<CompletableFuture<Outcome>> inFlight = new ArrayDeque<>();
        view.byKey().forEachEntry((key, group) -> {
            SeriesChangeBuilder expired = ExpiredSeriesFinder.find(group, view.rules());
            if (expired.seriesCount() > 0) {
                inFlight.add(append.apply(expired.build(Command.SeriesAction.EXPIRE)));
            }
            if (inFlight.size() > IN_FLIGHT_MAX) {
                inFlight.remove().join();
            }
        });
        inFlight.forEach(CompletableFuture::join);
    }
}
