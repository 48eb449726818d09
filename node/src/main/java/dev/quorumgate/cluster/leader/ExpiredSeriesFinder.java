package dev.quorumgate.cluster.leader;

import dev.quorumgate.state.command.SeriesChangeBuilder;
import dev.quorumgate.state.runs.PingGauges;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import java.util.function.LongPredicate;

/** Finds the series that {@code expire_series_after} removes. */
public final class ExpiredSeriesFinder {
    private ExpiredSeriesFinder() {}

    public static SeriesChangeBuilder find(Group group, ActiveRules rules) {
        SeriesChangeBuilder expired = new SeriesChangeBuilder(group.key());
        rules.document().seriesExpiryOf(group.key(), SelectorMatcher.DIRECT).ifPresent(ttl -> {
            for (GroupFamily family : group.families().toList()) {
                LongPredicate isExpired = rules.seriesExpiryPredicate(family, ttl);
                SeriesTree tree = family.tree();
                if (tree != null) {
                    expired.addMatching(
                            tree.filterByRenewalTime(isExpired).asFamily(family.metadata()), metric -> true);
                    // Alerts need even an old success timestamp.
                } else if (isExpired.test(0) && !PingGauges.isPingGauge(family.name())) {
                    expired.addFamily(family.family());
                }
            }
        });
        return expired;
    }
}
