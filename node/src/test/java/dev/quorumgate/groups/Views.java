package dev.quorumgate.groups;

import dev.quorumgate.model.Label;
import dev.quorumgate.model.MetricCursor;
import dev.quorumgate.model.MetricType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Views as text, for comparison. */
public final class Views {
    private Views() {}

    /** Everything a view holds and derives. */
    public static List<String> dump(Groups groups) {
        List<String> lines = new ArrayList<>();
        lines.add(groups.position() + " series=" + groups.seriesCount());
        groups.byKey().forEachEntry((key, group) -> lines.add("group " + key + " " + group));
        groups.byName().forEachEntry((name, named) -> {
            lines.add("name " + name + " help=" + named.help() + " unit=" + named.unit() + " collisions="
                    + named.earlierCollisions());
            for (SharedFamily.Holders holders : named.holders()) {
                lines.add("  " + holders.type() + " since " + holders.since());
                holders.byKey()
                        .forEachEntry((key, held) -> lines.add("    " + key + " " + held.heldSince() + " "
                                + held.pushedAtNanos() + " rivals=" + held.earlierRivals() + " "
                                + held.family().metadata() + " "
                                + Arrays.toString(held.family().metrics())));
            }
        });
        groups.history().jobs().forEachEntry((job, pushes) -> lines.add("job " + job + " " + pushes));
        groups.history().trash().byKey().forEachEntry((key, group) -> lines.add(group + " " + group.bytes()));
        return lines;
    }

    /** The series that a scrape shows, without values: name, type, labels. */
    public static List<String> exposedSeries(Groups groups) {
        List<String> series = new ArrayList<>();
        groups.byName().forEachEntry((name, named) -> {
            if (!named.isWithheld()) {
                for (SharedFamily.Holders holders : named.exposed()) {
                    holders.byKey().forEachEntry((key, held) -> {
                        if (!held.isWithheld()) {
                            addSeries(series, held, named.type());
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
}
