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
 * @param starts the byte offset of each of the metric's points
 * @param positions the indexes of the selected points, in ascending order
 */
record ExportSlice(Command.Points metric, List<Integer> starts, List<Integer> positions) {
    static ExportSlice of(Command.Points metric) {
        List<Integer> starts = new ArrayList<>();
        for (MetricCursor point = metric.family().cursor(); point.nextMetric(); ) {
            starts.add(point.metricStart());
        }
        return new ExportSlice(
                metric, starts, IntStream.range(0, starts.size()).boxed().toList());
    }

    KeyedPoints placed() {
        return new KeyedPoints(
                family(), positions.stream().map(metric.places()::get).toList());
    }

    /** Returns the selected data points as a family, with their values as sent. */
    MetricFamily family() {
        if (positions.size() == starts.size()) {
            return metric.family();
        }
        MetricFamily.Builder some = new MetricFamily.Builder();
        MetricCursor point = metric.family().cursor();
        for (int position : positions) {
            point.moveTo(starts.get(position));
            some.add(point);
        }
        return some.build(metric.family().metadata());
    }

    /**
     * Converts the values to an increment with the labels of their totals. The gauge mode follows format 7, in which no
     * rule can sum a last-value metric.
     */
    Increment increment(MetricFamily values, Aggregation aggregation, LongConsumer work) {
        GaugeMode byRule = Increments.modeOf(values, aggregation, work);
        GaugeMode mode =
                metric.temporality() == Temporality.DELTA ? GaugeMode.SUM : byRule.isSum() ? GaugeMode.LAST : byRule;
        return Increments.relabelled(new Increment(values, mode, false), aggregation, work);
    }
}
