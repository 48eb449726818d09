package dev.quorumgate.gateway.rules;

import dev.quorumgate.state.command.SeriesChangeBuilder;
import dev.quorumgate.state.runs.RunFamilies;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import java.util.function.LongPredicate;

/** Finds the series that {@code expire_series_after} removes. */
final class ExpiredSeriesFinder {
    private ExpiredSeriesFinder() {}

    static SeriesChangeBuilder of(Group group, ActiveRules rules) {
        SeriesChangeBuilder due = new SeriesChangeBuilder(group.key());
        rules.document().seriesExpiryOf(group.key(), SelectorMatcher.DIRECT).ifPresent(after -> {
            for (GroupFamily family : group.families().all()) {
                LongPredicate isDue = rules.isDue(family, after);
                SeriesTree tree = family.tree();
                if (tree != null) {
                    due.add(tree.withTime(isDue).family(family.metadata()), metric -> true);
                // Alerts need even an old success timestamp.
                } else if (isDue.test(0) && !RunFamilies.has(family.name())) {
                    due.addAll(family.family());
                }
            }
        });
        return due;
    }
}
