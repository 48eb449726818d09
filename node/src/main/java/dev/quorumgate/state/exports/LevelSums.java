package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.Gains;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.delta.SendersDelta;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Adds up the last levels of the processes that have exported recently. Each sum is computed anew from its parts, so that a deletion or a forgotten
 * part leaves no lasting error. The constants belong to the format of the log.
 *
 * @param process see {@link KnownProcess#id}
 */
public record LevelSums(SendersDelta senders, long process, long nowNanos, Consumer<Warning> warnings) {
    /** Prometheus too drops the series of a process after this time. */
    private static final long RECENT_NANOS = Duration.ofMinutes(5).toNanos();

    private static final int PARTS_MAX = 10_000;

    /** Its id, its time and its level. */
    private static final int PART_BYTES = 2 * Long.BYTES + Double.BYTES;

    private static final long VALUE = 0;

    /** Returns the sums to which these levels belong, with the labels of their totals. */
    public MetricFamily of(ProcessPoints.Placed points, Aggregation aggregation) {
        String name = points.family().name();
        SortedMap<PushedMetric, SortedMap<Long, Double>> byTotal = new TreeMap<>(PushedMetric.EXPOSITION_ORDER);
        MetricCursor point = points.family().cursor();
        for (int i = 0; point.nextMetric(); i++) {
            double level = Gains.decode(point.value()).getGauge().getValue();
            byTotal.computeIfAbsent(
                            new PushedMetric(
                                    aggregation.labelsOfTotal(point.labels()), new byte[0], Optional.empty(), true),
                            any -> new TreeMap<>())
                    .put(Hash64.mix(process, points.places().get(i).series()), level);
        }
        MetricFamily.Builder sums = new MetricFamily.Builder();
        byTotal.forEach((total, levels) -> {
            long id = Hash64.of(name);
            for (Label label : total.labels()) {
                id = Hash64.mix(Hash64.mix(id, Hash64.of(label.name())), Hash64.of(label.value()));
            }
            Metric.Builder sum = Metric.newBuilder();
            sum.getGaugeBuilder().setValue(sum(senders.notes(id, 0), levels, name));
            sums.add(total.labels(), sum.build().toByteArray());
        });
        return sums.build(points.family().metadata());
    }

    /** The latest parts come first. A level of zero needs none. */
    private double sum(SendersDelta.Open notes, SortedMap<Long, Double> levels, String name) {
        ByteBuffer old = ByteBuffer.wrap(Objects.requireNonNullElse(notes.get(VALUE), new byte[0]));
        ByteBuffer next = ByteBuffer.allocate(old.limit() + PART_BYTES * levels.size());
        levels.forEach((id, level) -> {
            if (level != 0 && Double.isFinite(level)) {
                next.putLong(id).putLong(nowNanos).putDouble(level);
            }
        });
        for (int at = 0;
                at < old.limit() && nowNanos - old.getLong(at + Long.BYTES) <= RECENT_NANOS;
                at += PART_BYTES) {
            if (!levels.containsKey(old.getLong(at))) {
                next.put(old.slice(at, PART_BYTES));
            }
        }
        if (next.position() > PARTS_MAX * PART_BYTES) {
            warnings.accept(new Warning(Warning.Kind.TOO_MANY_LEVELS, name));
        }
        byte[] kept = Arrays.copyOf(next.array(), Math.min(next.position(), PARTS_MAX * PART_BYTES));
        notes.put(VALUE, kept);
        double sum = 0;
        for (int end = PART_BYTES; end <= kept.length; end += PART_BYTES) {
            sum += next.getDouble(end - Double.BYTES);
        }
        return sum;
    }
}
