package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.senders.KnownProcess;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Accumulates the values that {@code failed_when} conditions refer to across all exports of one process, and evaluates
 * the conditions.
 */
record RunValues(ProcessTables tables, KnownProcess process, List<FailureCondition> conditions, LongConsumer work) {
    /**
     * Accumulates data points, which must have their values as sent, for each failure condition that refers to their
     * metric.
     */
    void add(KeyedPoints points, Temporality temporality) {
        MetricFamily family = points.family();
        boolean isMonotonic = family.type() != MetricType.GAUGE;
        for (FailureCondition condition : conditions) {
            if (!condition.appliesTo(family.metadata())) {
                continue;
            }
            ConditionValues before = valuesOf(condition);
            work.accept(condition.workToMatch(family));
            SortedMap<Long, ConditionValues.SeriesValue> changed = new TreeMap<>();
            MetricCursor point = family.cursor();
            for (int i = 0; point.nextMetric(); i++) {
                long series = points.keys().get(i).seriesHash();
                OptionalDouble sent = condition.readValueIfSelected(point);
                if (sent.isPresent() && !Arrays.equals(point.value(), ExportedFamily.staleMarker())) {
                    ConditionValues.SeriesValue pending = changed.get(series);
                    double old = pending == null ? before.valueOrZero(series) : pending.value();
                    double value = switch (temporality) {
                        case CURRENT -> sent.getAsDouble();
                        case DELTA -> old + sent.getAsDouble();
                        case CUMULATIVE -> Math.max(old, sent.getAsDouble());
                    };
                    changed.put(series, new ConditionValues.SeriesValue(value, isMonotonic));
                }
            }
            tables.openConditionValues(process).put(condition, before.with(changed));
        }
    }

    /**
     * Evaluates the failure conditions, and returns the run's result so far. A count that is too low is not yet a
     * failure, because it may still increase.
     */
    Run evaluateRun(long nowNanos, String source, boolean treatsUnsentAsZero) {
        long start = process.runStartNanos() == nowNanos ? 0 : process.runStartNanos();
        Run run = new Run(Run.Kind.EXPORTED, nowNanos, start, process.runSequence(), 0, "", source);
        for (FailureCondition condition : conditions) {
            ConditionValues values = valuesOf(condition);
            // An SDK sends no point for a counter that was never increased.
            if (treatsUnsentAsZero
                    && values.size() == 0
                    && !run.isFailure()
                    && condition.hasCounterName()
                    && condition.isMetBy(0)) {
                run = new Run(
                        Run.Kind.EXPORTED_TOO_LITTLE,
                        nowNanos,
                        start,
                        process.runSequence(),
                        0,
                        condition.text(),
                        source);
            }
            for (int i = 0; i < values.size() && run.kind() != Run.Kind.EXPORTED_FAILURE; i++) {
                double value = values.valueAt(i).value();
                if (condition.isMetBy(value)) {
                    run = new Run(
                            values.valueAt(i).isMonotonic() && condition.canClearByIncreasing(value)
                                    ? Run.Kind.EXPORTED_TOO_LITTLE
                                    : Run.Kind.EXPORTED_FAILURE,
                            nowNanos,
                            start,
                            process.runSequence(),
                            value,
                            condition.text(),
                            source);
                }
            }
        }
        return run;
    }

    private ConditionValues valuesOf(FailureCondition condition) {
        return tables.openConditionValues(process).get(condition).orElse(ConditionValues.NONE);
    }
}
