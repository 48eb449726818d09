package dev.quorumgate.gateway.query;

import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects totals that would jump if restored from the trash, because they have been pushed again since their deletion.
 * A restore adds the deleted counts to them, which Prometheus interprets as new events.
 *
 * @param metricByDeletion the name of one affected metric for each affected deletion ID
 */
public record RestoreSpikeCheck(SortedMap<Long, String> metricByDeletion) {
    void checkGroup(StateView view, DeletedGroup deleted) {
        Group current = view.byKey().get(deleted.key());
        if (current != null
                && !metricByDeletion.containsKey(deleted.deletion())
                && current.isAggregated(view.rules().document())) {
            deleted.families().stream()
                    .filter(family -> wouldSpike(family, current.families().get(family.name())))
                    .findFirst()
                    .ifPresent(family -> metricByDeletion.put(deleted.deletion(), family.name()));
        }
    }

    private static boolean wouldSpike(GroupFamily deleted, @Nullable GroupFamily current) {
        if (current == null
                || !(GaugeMode.isIgnoredFor(current.metadata().type())
                        || current.name().endsWith("_total"))) {
            return false;
        }
        SeriesTree series = Objects.requireNonNullElseGet(
                current.tree(), () -> SeriesTree.of(current.family(), 0, workUnits -> {}));
        for (MetricCursor cursor = deleted.family().cursor(); cursor.nextMetric(); ) {
            if (series.contains(cursor)) {
                return true;
            }
        }
        return false;
    }

    /** Returns a warning about totals that the restore would make jump, or an empty string if there are none. */
    public String formatWarning() {
        if (metricByDeletion.isEmpty()) {
            return "";
        }
        long latest = metricByDeletion.lastKey();
        return "the restore adds deleted counts to totals that are in use again, such as "
                + ControlCharacters.escape(Objects.requireNonNull(metricByDeletion.get(latest))) + " (deletion "
                + latest
                + "); rate() and increase() show this jump as new events, so alerts may fire";
    }
}
