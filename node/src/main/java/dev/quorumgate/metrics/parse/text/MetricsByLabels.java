package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.model.Label;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Indexes a family's metrics by label set, ignoring label order, so that all sample lines of a metric reach the same
 * builder.
 */
public final class MetricsByLabels<M> {
    private final Function<List<Label>, M> factory;
    private final Map<LabelSet, M> metrics = new LinkedHashMap<>();

    /** The labels of the last lookup, cached because the lines of a metric are usually consecutive. */
    private List<Label> lastLabels = List.of();

    private @Nullable M last;

    MetricsByLabels(Function<List<Label>, M> factory) {
        this.factory = factory;
    }

    /** Returns the metric with the given labels, and creates it if necessary. The caller may reuse the list. */
    M getOrCreate(List<Label> labels) {
        if (last != null && labels.equals(lastLabels)) {
            return last;
        }
        lastLabels = List.copyOf(labels);
        last = metrics.computeIfAbsent(LabelSet.of(lastLabels), set -> factory.apply(lastLabels));
        return last;
    }

    /** Returns the metric of the most recent lookup. */
    M lastAccessed() {
        if (last == null) {
            throw new IllegalStateException("there is no metric yet");
        }
        return last;
    }

    /** Returns all metrics in insertion order. */
    Collection<M> values() {
        return metrics.values();
    }

    /** Labels sorted by name. Comparable, so that colliding hash codes cannot slow the map down. */
    private record LabelSet(List<Label> sorted) implements Comparable<LabelSet> {
        static LabelSet of(List<Label> labels) {
            List<Label> sorted = new ArrayList<>(labels);
            sorted.sort(Label.BY_NAME);
            return new LabelSet(sorted.equals(labels) ? labels : List.copyOf(sorted));
        }

        @Override
        public int compareTo(LabelSet other) {
            int bySize = Integer.compare(sorted.size(), other.sorted.size());
            for (int i = 0; bySize == 0 && i < sorted.size(); i++) {
                Label left = sorted.get(i);
                Label right = other.sorted.get(i);
                int byName = left.name().compareTo(right.name());
                int order = byName == 0 ? left.value().compareTo(right.value()) : byName;
                if (order != 0) {
                    return order;
                }
            }
            return bySize;
        }
    }
}
