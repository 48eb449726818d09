package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.Increments;
import dev.quorumgate.state.command.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * A subset of the data points of one metric in an OTLP export.
 *
 * @param offsets the byte offset of each of the metric's points
 * @param positions the indexes of the selected points, in ascending order
 */
record ExportSlice(Command.Points metric, List<Integer> offsets, List<Integer> positions) {
    static ExportSlice of(Command.Points metric) {
        List<Integer> offsets = new ArrayList<>();
        for (MetricCursor point = metric.family().cursor(); point.nextMetric(); ) {
            offsets.add(point.metricStart());
        }
        return new ExportSlice(
                metric, offsets, IntStream.range(0, offsets.size()).boxed().toList());
    }

    KeyedPoints toKeyedPoints() {
        return new KeyedPoints(
                toFamily(), positions.stream().map(metric.pointKeys()::get).toList());
    }

    /** Returns the selected data points as a family, with their values as sent. */
    MetricFamily toFamily() {
        if (positions.size() == offsets.size()) {
            return metric.family();
        }
        MetricFamily.Builder selected = new MetricFamily.Builder();
        MetricCursor point = metric.family().cursor();
        for (int position : positions) {
            point.moveTo(offsets.get(position));
            selected.add(point);
        }
        return selected.build(metric.family().metadata());
    }

    /**
     * Converts the values to an increment with the labels of their totals. The gauge mode follows format 7, in which no
     * rule can sum a last-value metric.
     */
    Increment toIncrement(MetricFamily values, Aggregation aggregation, LongConsumer work) {
        GaugeMode ruleMode = Increments.gaugeModeOf(values, aggregation, work);
        GaugeMode mode = metric.temporality() == Temporality.DELTA
                ? GaugeMode.SUM
                : ruleMode.isSum() ? GaugeMode.LAST : ruleMode;
        return Increments.relabelForTotals(new Increment(values, mode, false), aggregation, work);
    }
}
