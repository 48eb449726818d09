package dev.quorumgate.gateway.rules;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.SeriesChoice;
import dev.quorumgate.state.view.Groups;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the leader: proposes to merge totals that have an empty label with those that lack it. Prometheus would store only one of the two. Pushes
 * create no such totals, but earlier versions, imports, restores and a new rule for stored groups do. For one thread.
 */
public final class EmptyLabelMerger {
    /** The number of calls from one search to the next while the rules stay the same: half a minute. */
    private static final int CALLS_PER_SEARCH = 60;

    private static final Logger logger = LoggerFactory.getLogger(EmptyLabelMerger.class);

    private final Supplier<Groups> latest;
    private final Function<Command, CompletableFuture<Outcome>> append;
    private final BooleanSupplier leads;

    /** The hashes of the names and groups that could not be merged. Each is logged once under the same rules. */
    private final Set<Long> refused = new HashSet<>();

    private long searchedRules;
    private int calls;

    /** @param append carries out a command with all its steps */
    public EmptyLabelMerger(
            Supplier<Groups> latest, Function<Command, CompletableFuture<Outcome>> append, BooleanSupplier leads) {
        this.latest = latest;
        this.append = append;
        this.leads = leads;
    }

    /** Is to be called after each {@link Expirer#PAUSE_MILLIS}. It waits for its commands. */
    public void run() {
        Groups view = latest.get();
        if (!view.rules().document().aggregates() || !leads.getAsBoolean()) {
            searchedRules = 0;
            return;
        }
        if (view.rules().version() != searchedRules) {
            searchedRules = view.rules().version();
            refused.clear();
            calls = 0;
        }
        if (calls++ % CALLS_PER_SEARCH == 0) {
            try {
                view.byKey().forEachEntry((key, group) -> {
                    if (view.rules().document().aggregationOf(key).isPresent()) {
                        group.familyNames().forEach(name -> merge(key, group.metrics(name)));
                    }
                });
            } catch (CompletionException e) {
                logger.debug("totals are merged later, when all members can do that", e);
            }
        }
    }

    private void merge(GroupingKey key, MetricFamily family) {
        long id = Hash64.mix(key.hash64(), Hash64.of(family.name()));
        SeriesChoice chosen = new SeriesChoice(key);
        chosen.add(family, Aggregation::hasEmptyLabel);
        if (chosen.count() > 0
                && append.apply(chosen.command(Command.SeriesAction.MERGE)).join() instanceof Outcome.Rejected rejected
                && refused.add(id)) {
            logger.atWarn()
                    .addKeyValue("group", key)
                    .addKeyValue("err", rejected.reason())
                    .log(
                            "cannot merge a total with an empty label, so Prometheus may show a part of it; delete that series");
        }
    }
}
