package dev.quorumgate.cluster.leader;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.SeriesChangeBuilder;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A periodic leader task that merges each total that has an empty label value into the total without that label,
 * because Prometheus would store only one of the two. Pushes never create such totals, but earlier versions, imports,
 * restores and new rules for stored groups can. Not thread-safe.
 *
 * <p>The task does not wait for the next push, which may never come.
 */
public final class EmptyLabelMerger {
    /**
     * The number of {@link #run} calls between searches while the rules are unchanged, which amounts to half a minute.
     */
    private static final int CALLS_PER_SEARCH = 60;

    private static final int CALLS_PER_RETRY = 120 * CALLS_PER_SEARCH;

    /**
     * The number of rejected merge commands after which a search stops bisecting. The next search continues the work.
     */
    private static final int REFUSALS_PER_SEARCH = 100;

    private static final Logger logger = LoggerFactory.getLogger(EmptyLabelMerger.class);

    private final Supplier<StateView> latestView;
    private final Function<Command, CompletableFuture<Outcome>> append;
    private final BooleanSupplier isLeader;

    /** The hashes of the series that could not be merged. They are retried after an hour, or when the rules change. */
    private final Set<Long> unmergeableSeries = new HashSet<>();

    private long searchedRulesVersion;
    private int calls;
    private int refusals;

    /**
     * Creates the task.
     *
     * @param append executes a command to completion, even if it needs several log entries
     */
    public EmptyLabelMerger(
            Supplier<StateView> latestView,
            Function<Command, CompletableFuture<Outcome>> append,
            BooleanSupplier isLeader) {
        this.latestView = latestView;
        this.append = append;
        this.isLeader = isLeader;
    }

    /**
     * Merges totals if a search is due, and blocks until the commands complete. Must be called every
     * {@link Expirer#INTERVAL_MILLIS} ms.
     */
    public void run() {
        StateView view = latestView.get();
        if (!view.rules().document().hasAggregation() || !isLeader.getAsBoolean()) {
            searchedRulesVersion = 0;
            return;
        }
        if (view.rules().version() != searchedRulesVersion || calls == CALLS_PER_RETRY) {
            searchedRulesVersion = view.rules().version();
            unmergeableSeries.clear();
            calls = 0;
        }
        if (calls++ % CALLS_PER_SEARCH == 0) {
            refusals = 0;
            try {
                view.byKey().forEachEntry((key, group) -> {
                    if (view.rules().document().aggregationOf(key).isPresent()) {
                        group.familyNames().forEach(name -> mergeFamily(key, group.metrics(name)));
                    }
                });
            } catch (CompletionException e) {
                logger.debug("totals will be merged later, once all members support it", e);
            }
        }
    }

    private void mergeFamily(GroupingKey key, MetricFamily family) {
        long familyHash = Hash64.mix(key.hash64(), Hash64.of(family.name()));
        List<Long> seriesHashes = new ArrayList<>();
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            if (Aggregation.hasEmptyLabel(metric)) {
                seriesHashes.add(hashSeries(familyHash, metric));
            }
        }
        seriesHashes.removeIf(unmergeableSeries::contains);
        if (!seriesHashes.isEmpty()) {
            mergeSeries(key, family, familyHash, seriesHashes);
        }
    }

    /**
     * Merges the given series. Bisects a rejected command to isolate the offending series, so that they do not block
     * the others.
     */
    private void mergeSeries(GroupingKey key, MetricFamily family, long familyHash, List<Long> seriesHashes) {
        Set<Long> selectedHashes = Set.copyOf(seriesHashes);
        SeriesChangeBuilder change = new SeriesChangeBuilder(key);
        change.addMatching(
                family,
                metric -> Aggregation.hasEmptyLabel(metric) && selectedHashes.contains(hashSeries(familyHash, metric)));
        Optional<Outcome.Rejected> refusal = Outcome.Rejected.from(
                append.apply(change.build(Command.SeriesAction.MERGE)).join());
        if (refusal.isEmpty()) {
            return;
        }
        if (seriesHashes.size() > 1 && ++refusals <= REFUSALS_PER_SEARCH) {
            mergeSeries(key, family, familyHash, seriesHashes.subList(0, seriesHashes.size() / 2));
            mergeSeries(key, family, familyHash, seriesHashes.subList(seriesHashes.size() / 2, seriesHashes.size()));
        } else if (seriesHashes.size() == 1 && unmergeableSeries.add(seriesHashes.get(0))) {
            logger.atWarn()
                    .addKeyValue("group", key)
                    .addKeyValue("err", refusal.get().reason().text())
                    .log(
                            "cannot merge a total with an empty label, so Prometheus may show only part of the total; delete that series");
        }
    }

    private static long hashSeries(long familyHash, MetricCursor metric) {
        return Hash64.mix(familyHash, Hash64.of(Label.format(metric.labels())));
    }
}
