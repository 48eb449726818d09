package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.delta.SendersDelta;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.senders.KnownProcess;
import dev.quorumgate.state.senders.StreamValues;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** The values that {@code failed_when} names, as one process has counted them in all its exports. */
public record RunValues(
        SendersDelta senders, KnownProcess process, List<FailureCondition> conditions, LongConsumer work) {
    /** Adds points as they were sent. */
    public void add(ProcessPoints.Placed points, Temporality temporality) {
        MetricFamily family = points.family();
        byte grows = (byte) (family.type() == MetricType.GAUGE ? 0 : 1);
        for (FailureCondition condition : conditions) {
            if (!condition.isAbout(family.metadata())) {
                continue;
            }
            StreamValues before = valuesOf(condition);
            work.accept(condition.stepsToMatch(family));
            SortedMap<Long, byte[]> changed = new TreeMap<>();
            MetricCursor point = family.cursor();
            for (int i = 0; point.nextMetric(); i++) {
                long series = points.places().get(i).series();
                OptionalDouble sent = condition.valueAt(point);
                if (sent.isPresent() && !Arrays.equals(point.value(), ExportedFamily.noValue())) {
                    byte[] known = changed.getOrDefault(series, before.get(series));
                    double old = known == null ? 0 : ByteBuffer.wrap(known).getDouble();
                    double value = switch (temporality) {
                        case CURRENT -> sent.getAsDouble();
                        case DELTA -> old + sent.getAsDouble();
                        case CUMULATIVE -> Math.max(old, sent.getAsDouble());
                    };
                    changed.put(
                            series,
                            ByteBuffer.allocate(Double.BYTES + 1)
                                    .putLong(Double.doubleToLongBits(value))
                                    .put(grows)
                                    .array());
                }
            }
            notes().put(Hash64.of(condition.text()), before.with(changed).packed());
        }
    }

    /** Returns the run so far. A count that is too low is no failure yet, because it may still grow. */
    public Run run(long nowNanos, String source, boolean judgesUnsentCounters) {
        long start = process.runStartNanos() == nowNanos ? 0 : process.runStartNanos();
        Run run = new Run(Run.Kind.EXPORTED, nowNanos, start, process.run(), 0, "", source);
        for (FailureCondition condition : conditions) {
            StreamValues values = valuesOf(condition);
            // An SDK sends no point for a counter that was never increased.
            if (judgesUnsentCounters
                    && values.size() == 0
                    && !run.isFailure()
                    && condition.namesACounter()
                    && condition.isMetBy(0)) {
                run = new Run(
                        Run.Kind.EXPORTED_TOO_LITTLE, nowNanos, start, process.run(), 0, condition.text(), source);
            }
            for (int i = 0; i < values.size() && run.kind() != Run.Kind.EXPORTED_FAILURE; i++) {
                ByteBuffer each = ByteBuffer.wrap(values.value(i));
                double value = each.getDouble();
                if (condition.isMetBy(value)) {
                    run = new Run(
                            each.get() != 0 && condition.mayEndAbove(value)
                                    ? Run.Kind.EXPORTED_TOO_LITTLE
                                    : Run.Kind.EXPORTED_FAILURE,
                            nowNanos,
                            start,
                            process.run(),
                            value,
                            condition.text(),
                            source);
                }
            }
        }
        return run;
    }

    private StreamValues valuesOf(FailureCondition condition) {
        byte[] packed = notes().get(Hash64.of(condition.text()));
        return packed == null ? StreamValues.NONE : new StreamValues(packed);
    }

    private SendersDelta.Open notes() {
        return senders.notes(Hash64.mix(process.id(), ~process.run()), 0);
    }
}
