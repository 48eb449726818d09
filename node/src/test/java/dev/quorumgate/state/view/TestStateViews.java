package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.apply.ViewBuilder;
import dev.quorumgate.state.senders.Senders;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Helpers for comparing and rebuilding {@link StateView} instances in tests. */
public final class TestStateViews {
    private TestStateViews() {}

    /** Returns all stored and derived data of a state view as lines of text. */
    public static List<String> dump(StateView view) {
        List<String> lines = new ArrayList<>();
        lines.add(view.position() + " series=" + view.seriesCount());
        view.byKey().forEachEntry((key, group) -> lines.add("group " + key + " " + group));
        view.byName().forEachEntry((name, indexEntry) -> {
            lines.add("name " + name + " help=" + indexEntry.help() + " unit=" + indexEntry.unit() + " collisions="
                    + indexEntry.nameCollisionCount());
            for (FamilyIndexEntry.TypedGroups holders : indexEntry.groupsByType()) {
                lines.add("  " + holders.type() + " since " + holders.since());
                holders.byKey().forEachEntry((key, duplicates) -> {
                    GroupFamily groupFamily = view.family(key, name).orElseThrow();
                    lines.add("    " + key + " " + groupFamily.createdSequence() + " " + groupFamily.pushedAtNanos()
                            + " rivals=" + duplicates
                            + " " + groupFamily.family().metadata() + " "
                            + Arrays.toString(groupFamily.family().metrics()));
                });
            }
        });
        view.history().jobs().forEachEntry((job, pushes) -> lines.add("job " + job + " " + pushes));
        view.history().trash().byKey().forEachEntry((key, group) -> lines.add(group + " " + group.bytes()));
        view.history()
                .trash()
                .earlier()
                .forEachEntry((id, group) -> lines.add("earlier " + group + " " + group.bytes()));
        view.history().trash().series().forEachEntry((id, series) -> lines.add(series + " " + series.hash()));
        view.history().refusedGroups().byKey().forEachEntry((key, entry) -> lines.add(entry.toString()));
        Senders senders = view.history().senders();
        senders.byId().forEachEntry((id, sender) -> lines.add(sender.toString()));
        senders.partitions()
                .forEachEntry((number, share) ->
                        lines.add("share " + number + " " + share.bytes() + " " + share.watermarks()));
        senders.tombstones()
                .pages()
                .forEachEntry((number, page) -> lines.add("marks " + number + " " + Arrays.toString(page)));
        view.history()
                .runCounters()
                .byJob()
                .forEachEntry((job, runCounters) -> lines.add("ledger " + job + " " + runCounters));
        view.history().tombstones().byKey().forEachEntry((key, group) -> lines.add("gone " + group));
        view.history().failures().byKey().forEachEntry((key, failures) -> lines.add("failures " + failures));
        view.history().pauses().toList().forEach(pause -> lines.add("pause " + pause));
        lines.add(view.rules().toString());
        lines.add(view.backlog().toString());
        view.history().idempotencyKeys().byId().forEachEntry((id, use) -> lines.add(use.toString()));
        view.history().batches().proposers().forEachEntry((id, proposer) -> lines.add(proposer.toString()));
        view.history().imports().byKeyHash().forEachEntry((key, entry) -> lines.add("imported " + key + " " + entry));
        return lines;
    }

    /**
     * Returns the state hash and all data that a state view derives from its stored records. Much faster than
     * {@link #dump}.
     */
    public static List<Object> derivedState(StateView view) {
        List<Object> parts = new ArrayList<>(List.of(
                view.position(),
                view.logFormat(),
                view.seriesCount(),
                view.rules().usage(),
                view.history().trash().bytes(),
                view.history().senders().bytes()));
        view.byKey()
                .forEachEntry((key, group) ->
                        parts.add(List.of(key, view.labelNameSets().hasMixedLabelNames(key.job()))));
        view.byName().forEachEntry((name, indexEntry) -> {
            parts.add(List.of(
                    name,
                    indexEntry.type(),
                    indexEntry.nameCollisionCount(),
                    indexEntry.hasDuplicateSeries(),
                    indexEntry.withheldCount()));
            indexEntry
                    .groupsByType()
                    .forEach(holders ->
                            holders.byKey().forEachEntry((key, duplicates) -> parts.add(List.of(key, duplicates))));
        });
        return parts;
    }

    /** Returns the name, type and labels of each series that a scrape exposes. */
    public static List<String> exposedSeries(StateView view) {
        List<String> series = new ArrayList<>();
        view.byName().forEachEntry((name, indexEntry) -> {
            if (!indexEntry.isWithheld()) {
                for (FamilyIndexEntry.TypedGroups holders : indexEntry.exposedGroups()) {
                    holders.byKey().forEachEntry((key, duplicates) -> {
                        if (duplicates == 0
                                && (!view.isFiltered() || view.byKey().get(key) != null)) {
                            addSeries(series, view.family(key, name).orElseThrow(), indexEntry.type());
                        }
                    });
                }
            }
        });
        return series;
    }

    private static void addSeries(List<String> series, GroupFamily groupFamily, MetricType type) {
        for (MetricCursor metric = groupFamily.family().cursor(); metric.nextMetric(); ) {
            series.add(groupFamily.family().name() + " " + type + " " + Label.format(metric.labels()));
        }
    }

    /** Rebuilds a state view from only its persisted data, as a node does at startup. */
    public static StateView rebuild(StateView view) {
        ViewBuilder builder = new ViewBuilder();
        view.byName()
                .forEachEntry((name, indexEntry) -> builder.addFamilyName(
                        name,
                        indexEntry.help(),
                        indexEntry.unit(),
                        indexEntry.groupsByType().stream()
                                .map(each -> new ViewBuilder.StoredType(each.type(), each.since()))
                                .toList()));
        view.byKey()
                .forEachEntry(
                        (key, group) -> builder.addGroup(group, group.families().toList()));
        view.history().jobs().forEachEntry(builder::addPushHistory);
        view.history().trash().byKey().forEachEntry((key, group) -> builder.addDeletedGroup(group));
        view.history().trash().earlier().forEachEntry((id, group) -> builder.addEarlierDeletedGroup(group));
        view.history().trash().series().forEachEntry((id, series) -> builder.addDeletedSeries(series));
        builder.setRules(
                view.rules().document(),
                view.rules().version(),
                view.rules().clock(),
                view.rules().scheduledSince(),
                List.of()); // usage is recomputed
        builder.setBacklog(view.backlog());
        view.history().idempotencyKeys().byId().forEachEntry((id, use) -> builder.addIdempotencyKey(use));
        view.history().batches().proposers().forEachEntry((id, proposer) -> builder.addProposer(proposer));
        view.history().imports().byKeyHash().forEachEntry(builder::addImportedKey);
        view.history().refusedGroups().byKey().forEachEntry((key, entry) -> builder.addRefusedGroup(entry));
        view.history().senders().byId().forEachEntry((id, sender) -> builder.addSender(sender));
        view.history().senders().tombstones().pages().forEachEntry(builder::addSenderTombstones);
        view.history().runCounters().byJob().forEachEntry(builder::addRunCounters);
        view.history().tombstones().byKey().forEachEntry((key, group) -> builder.addGroupTombstone(group));
        view.history().failures().byKey().forEachEntry((key, failures) -> builder.addFailures(failures));
        view.history().pauses().toList().forEach(builder::addPause);
        view.history()
                .senders()
                .partitions()
                .forEachEntry((number, share) -> builder.addSenderEvictionTimes(
                        number,
                        share.watermarks().startNanos(),
                        share.watermarks().seenNanos()));
        return builder.build(view.position(), view.storedFormat());
    }
}
