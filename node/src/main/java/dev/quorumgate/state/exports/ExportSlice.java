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
 * Some points of one metric of an export.
 *
 * @param starts where each point of that metric begins
 * @param positions in that metric, in ascending order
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

    /** Returns the points with their values as they were sent. */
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

    /** Returns these values of the metric with the labels of their totals. The mode is that of format 7, in which no rule makes a level add up. */
    Increment increment(MetricFamily values, Aggregation aggregation, LongConsumer work) {
        GaugeMode byRule = Increments.modeOf(values, aggregation, work);
        GaugeMode mode =
                metric.temporality() == Temporality.DELTA ? GaugeMode.SUM : byRule.isSum() ? GaugeMode.LAST : byRule;
        return Increments.relabelled(new Increment(values, mode, false), aggregation, work);
    }
}
