package dev.quorumgate.state.series;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * A mutable list of series, sorted by labels as in a family. Each label set is encoded as a canonical metric without a
 * value. Not thread-safe.
 */
final class SeriesList {
    static final Comparator<byte[]> ORDER = (a, b) -> Arrays.equals(a, b) ? 0 : at(a).compareLabels(at(b));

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
        return MetricFamily.Builder.withValue(metric, NO_VALUE);
    }

    /** Returns a cursor positioned on an encoded label set. */
    static MetricCursor at(byte[] labels) {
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
    SeriesList overlaidWith(SeriesList other) {
        SeriesList both = new SeriesList();
        int own = 0;
        for (int i = 0; i < other.size(); i++) {
            int order = -1;
            for (; own < size() && (order = ORDER.compare(labels.get(own), other.labels.get(i))) < 0; own++) {
                both.add(labels.get(own), values.get(own));
            }
            both.add(order == 0 ? labels.get(own++) : other.labels.get(i), other.values.get(i));
        }
        for (; own < size(); own++) {
            both.add(labels.get(own), values.get(own));
        }
        return both;
    }

    /** Returns the series whose labels are also in the other list. */
    SeriesList among(SeriesList other) {
        SeriesList common = new SeriesList();
        int own = 0;
        for (byte[] wanted : other.labels) {
            int order = -1;
            while (own < size() && (order = ORDER.compare(labels.get(own), wanted)) < 0) {
                own++;
            }
            if (order == 0) {
                common.add(labels.get(own), values.get(own));
                own++;
            }
        }
        return common;
    }
}
