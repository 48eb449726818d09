package dev.quorumgate.state.series;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * A mutable list of series, sorted by labels as in a family. Each label set is a serialized protobuf {@code Metric}
 * with only its sorted labels. Not thread-safe.
 */
final class SeriesList {
    static final Comparator<byte[]> ORDER =
            (a, b) -> Arrays.equals(a, b) ? 0 : cursorAt(a).compareLabels(cursorAt(b));

    private static final byte[] NO_VALUE = {};

    final List<byte[]> labels = new ArrayList<>();
    final List<SeriesValue> values = new ArrayList<>();

    /** Returns a family's series. If adjacent series have equal labels, only the first is kept. */
    static SeriesList of(MetricFamily family, long renewedNanos) {
        SeriesList list = new SeriesList();
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            byte[] labels = labelsOf(metric);
            if (list.size() == 0 || !Arrays.equals(labels, list.labels.get(list.size() - 1))) {
                list.add(labels, new SeriesValue(metric.value(), renewedNanos));
            }
        }
        return list;
    }

    static SeriesList of(SortedTree<byte[], SeriesValue> tree) {
        SeriesList list = new SeriesList();
        tree.forEachEntry(list::add);
        return list;
    }

    static byte[] labelsOf(MetricCursor metric) {
        return MetricFamily.Builder.encodeWithValue(metric, NO_VALUE);
    }

    /** Returns a cursor positioned on an encoded label set. */
    static MetricCursor cursorAt(byte[] labels) {
        MetricCursor cursor = new MetricCursor(labels);
        cursor.nextMetric();
        return cursor;
    }

    int size() {
        return labels.size();
    }

    void add(byte[] key, SeriesValue value) {
        labels.add(key);
        values.add(value);
    }

    /** Returns the union of both lists. For equal labels, the value in {@code other} wins. */
    SeriesList merge(SeriesList other) {
        SeriesList merged = new SeriesList();
        int index = 0;
        for (int i = 0; i < other.size(); i++) {
            int order = -1;
            for (; index < size() && (order = ORDER.compare(labels.get(index), other.labels.get(i))) < 0; index++) {
                merged.add(labels.get(index), values.get(index));
            }
            merged.add(order == 0 ? labels.get(index++) : other.labels.get(i), other.values.get(i));
        }
        for (; index < size(); index++) {
            merged.add(labels.get(index), values.get(index));
        }
        return merged;
    }

    /** Returns the series whose labels are also in the other list. */
    SeriesList intersect(SeriesList other) {
        SeriesList common = new SeriesList();
        int index = 0;
        for (byte[] wanted : other.labels) {
            int order = -1;
            while (index < size() && (order = ORDER.compare(labels.get(index), wanted)) < 0) {
                index++;
            }
            if (order == 0) {
                common.add(labels.get(index), values.get(index));
                index++;
            }
        }
        return common;
    }
}
