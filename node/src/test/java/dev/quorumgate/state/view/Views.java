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
public final class Views {
    private Views() {}

    /** Returns all stored and derived data of a state view as lines of text. */
    public static List<String> dump(StateView groups) {
        List<String> lines = new ArrayList<>();
        lines.add(groups.position() + " series=" + groups.seriesCount());
        groups.byKey().forEachEntry((key, group) -> lines.add("group " + key + " " + group));
        groups.byName().forEachEntry((name, named) -> {
            lines.add("name " + name + " help=" + named.help() + " unit=" + named.unit() + " collisions="
                    + named.earlierCollisions());
            for (FamilyIndexEntry.Holders holders : named.holders()) {
                lines.add("  " + holders.type() + " since " + holders.since());
                holders.byKey().forEachEntry((key, duplicates) -> {
                    GroupFamily held = groups.family(key, name).orElseThrow();
                    lines.add(
                            "    " + key + " " + held.heldSince() + " " + held.pushedAtNanos() + " rivals=" + duplicates
                                    + " " + held.family().metadata() + " "
                                    + Arrays.toString(held.family().metrics()));
                });
            }
        });
        groups.history().jobs().forEachEntry((job, pushes) -> lines.add("job " + job + " " + pushes));
        groups.history().trash().byKey().forEachEntry((key, group) -> lines.add(group + " " + group.bytes()));
        groups.history().trash().series().forEachEntry((id, series) -> lines.add(series + " " + series.hash()));
        groups.history().refused().byKey().forEachEntry((key, entry) -> lines.add(entry.toString()));
        Senders senders = groups.history().senders();
        senders.byId().forEachEntry((id, sender) -> lines.add(sender.toString()));
        senders.shares()
                .forEachEntry((number, share) ->
                        lines.add("share " + number + " " + share.bytes() + " " + share.forgotten()));
        senders.marks()
                .pages()
                .forEachEntry((number, page) -> lines.add("marks " + number + " " + Arrays.toString(page)));
        groups.history().ledgers().byJob().forEachEntry((job, ledger) -> lines.add("ledger " + job + " " + ledger));
        groups.history().gone().byKey().forEachEntry((key, group) -> lines.add("gone " + group));
        lines.add(groups.rules().toString());
        lines.add(groups.backlog().toString());
        groups.history().keys().byId().forEachEntry((id, use) -> lines.add(use.toString()));
        groups.history().batches().proposers().forEachEntry((id, proposer) -> lines.add(proposer.toString()));
        groups.history().imports().byKeyHash().forEachEntry((key, entry) -> lines.add("imported " + key + " " + entry));
        return lines;
    }

    /**
     * Returns the state hash and all data that a state view derives from its stored records. Much faster than
     * {@link #dump}.
     */
    public static List<Object> derived(StateView groups) {
        List<Object> parts = new ArrayList<>(List.of(
                groups.position(),
                groups.format(),
                groups.seriesCount(),
                groups.rules().usage(),
                groups.history().trash().bytes(),
                groups.history().senders().bytes()));
        groups.byKey()
                .forEachEntry((key, group) ->
                        parts.add(List.of(key, groups.labelNameSets().areMixedIn(key.job()))));
        groups.byName().forEachEntry((name, named) -> {
            parts.add(List.of(
                    name, named.type(), named.earlierCollisions(), named.hasDuplicateSeries(), named.withheldCount()));
            named.holders()
                    .forEach(holders ->
                            holders.byKey().forEachEntry((key, duplicates) -> parts.add(List.of(key, duplicates))));
        });
        return parts;
    }

    /** Returns the name, type and labels of each series that a scrape exposes. */
    public static List<String> exposedSeries(StateView groups) {
        List<String> series = new ArrayList<>();
        groups.byName().forEachEntry((name, named) -> {
            if (!named.isWithheld()) {
                for (FamilyIndexEntry.Holders holders : named.exposed()) {
                    holders.byKey().forEachEntry((key, duplicates) -> {
                        if (duplicates == 0
                                && (!groups.isPartial() || groups.byKey().get(key) != null)) {
                            addSeries(series, groups.family(key, name).orElseThrow(), named.type());
                        }
                    });
                }
            }
        });
        return series;
    }

    private static void addSeries(List<String> series, GroupFamily held, MetricType type) {
        for (MetricCursor metric = held.family().cursor(); metric.nextMetric(); ) {
            series.add(held.family().name() + " " + type + " " + Label.format(metric.labels()));
        }
    }

    /** Rebuilds a state view from only its persisted data, as a node does at startup. */
    public static StateView restored(StateView view) {
        ViewBuilder builder = new ViewBuilder();
        view.byName()
                .forEachEntry((name, named) -> builder.name(
                        name,
                        named.help(),
                        named.unit(),
                        named.holders().stream()
                                .map(each -> new ViewBuilder.HeldType(each.type(), each.since()))
                                .toList()));
        view.byKey()
                .forEachEntry(
                        (key, group) -> builder.group(group, group.families().all()));
        view.history().jobs().forEachEntry(builder::job);
        view.history().trash().byKey().forEachEntry((key, group) -> builder.deleted(group));
        view.history().trash().series().forEachEntry((id, series) -> builder.deletedSeries(series));
        builder.rules(
                view.rules().document(),
                view.rules().version(),
                view.rules().clock(),
                view.rules().scheduledSince(),
                List.of()); // usage is recomputed
        builder.backlog(view.backlog());
        view.history().keys().byId().forEachEntry((id, use) -> builder.key(use));
        view.history().batches().proposers().forEachEntry((id, proposer) -> builder.proposer(proposer));
        view.history().imports().byKeyHash().forEachEntry(builder::imported);
        view.history().refused().byKey().forEachEntry((key, entry) -> builder.refused(entry));
        view.history().senders().byId().forEachEntry((id, sender) -> builder.exporter(sender));
        view.history().senders().marks().pages().forEachEntry(builder::marks);
        view.history().ledgers().byJob().forEachEntry(builder::ledger);
        view.history().gone().byKey().forEachEntry((key, group) -> builder.gone(group));
        view.history()
                .senders()
                .shares()
                .forEachEntry((number, share) -> builder.forgottenExporters(
                        number,
                        share.forgotten().startNanos(),
                        share.forgotten().seenNanos()));
        return builder.finish(view.position(), view.storedFormat());
    }
}
