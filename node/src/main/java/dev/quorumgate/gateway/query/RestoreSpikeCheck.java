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
 * @param byDeletion the name of one affected metric for each affected deletion ID
 */
public record RestoreSpikeCheck(SortedMap<Long, String> byDeletion) {
    void add(StateView view, DeletedGroup deleted) {
        Group present = view.byKey().get(deleted.key());
        if (present != null
                && !byDeletion.containsKey(deleted.deletion())
                && present.isSum(view.rules().document())) {
            deleted.families().stream()
                    .filter(old -> jumps(old, present.families().get(old.name())))
                    .findFirst()
                    .ifPresent(old -> byDeletion.put(deleted.deletion(), old.name()));
        }
    }

    private static boolean jumps(GroupFamily deleted, @Nullable GroupFamily present) {
        if (present == null
                || !(GaugeMode.isIgnoredFor(present.metadata().type())
                        || present.name().endsWith("_total"))) {
            return false;
        }
        SeriesTree series =
                Objects.requireNonNullElseGet(present.tree(), () -> SeriesTree.of(present.family(), 0, steps -> {}));
        for (MetricCursor old = deleted.family().cursor(); old.nextMetric(); ) {
            if (series.has(old)) {
                return true;
            }
        }
        return false;
    }

    /** Returns a warning about totals that the restore would make jump, or an empty string if there are none. */
    public String warning() {
        if (byDeletion.isEmpty()) {
            return "";
        }
        long latest = byDeletion.lastKey();
        return "the restore adds deleted counts to totals that are in use again, such as "
                + ControlCharacters.escape(Objects.requireNonNull(byDeletion.get(latest))) + " (deletion " + latest
                + "); rate() and increase() show this jump as new events, so alerts may fire";
    }
}
