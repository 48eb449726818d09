package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.entry.EntryContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Adds up the last levels of the processes that have exported recently. Each sum is computed anew from its parts, so that a deletion or a forgotten
 * part leaves no lasting error. The constants belong to the format of the log.
 */
record GaugeSums(ProcessTables tables, EntryContext entry, GaugeMode mode, Consumer<Warning> warnings) {
    /** Prometheus too drops the series of a process after this time. */
    private static final long RECENT_NANOS = Duration.ofMinutes(5).toNanos();

    private static final int PARTS_MAX = 10_000;

    /** Returns the sums to which these levels of a process belong, with the labels of their totals. */
    MetricFamily of(
            GaugeRun.Owner owner, Predicate<DataPointKey> isRepeated, KeyedPoints points, Aggregation aggregation) {
        String name = points.family().name();
        SortedMap<PushedMetric, SortedMap<Long, GaugeContribution>> byTotal =
                new TreeMap<>(PushedMetric.EXPOSITION_ORDER);
        MetricCursor point = points.family().cursor();
        for (int i = 0; point.nextMetric(); i++) {
            double level = CumulativeToDelta.decode(point.value()).getGauge().getValue();
            DataPointKey place = points.places().get(i);
            GaugeContribution part = new GaugeContribution(
                    ProcessTables.partId(owner, place),
                    entry.timeNanos(),
                    level,
                    isRepeated.test(place) ? 0 : owner.run());
            byTotal.computeIfAbsent(
                            new PushedMetric(
                                    aggregation.labelsOfTotal(point.labels()), new byte[0], Optional.empty(), true),
                            any -> new TreeMap<>())
                    .put(part.id(), part);
        }
        MetricFamily.Builder sums = new MetricFamily.Builder();
        byTotal.forEach((total, levels) -> sums.add(total.labels(), sum(name, total.labels(), levels)));
        return sums.build(points.family().metadata());
    }

    /** Replaces these parts of a sum, drops the old ones, and returns its value. A level of zero needs no part. */
    byte[] sum(String name, List<Label> labels, SortedMap<Long, GaugeContribution> levels) {
        List<GaugeContribution> parts = new ArrayList<>(levels.values());
        parts.removeIf(part -> part.level() == 0 || !Double.isFinite(part.level()));
        List<GaugeContribution> earlier = tables.parts(name, labels);
        // The current mode decides, so a change of the rule also affects the parts that are already stored.
        if (mode != GaugeMode.SUM_RECENT) {
            earlier.replaceAll(this::renewed);
        }
        recent(earlier, entry.timeNanos())
                .filter(part -> !levels.containsKey(part.id()))
                .forEachOrdered(parts::add);
        if (parts.size() > PARTS_MAX) {
            warnings.accept(new Warning(Warning.Kind.TOO_MANY_LEVELS, name));
        }
        List<GaugeContribution> kept = parts.subList(0, Math.min(parts.size(), PARTS_MAX));
        tables.putParts(name, labels, kept, entry.format().gaugesFollowProcesses());
        double sum = 0;
        for (GaugeContribution part : kept) {
            sum += part.level();
        }
        Metric.Builder value = Metric.newBuilder();
        value.getGaugeBuilder().setValue(sum);
        return value.build().toByteArray();
    }

    /** An export renews only its run, however many parts that has. A part catches up when it is about to be dropped. */
    private GaugeContribution renewed(GaugeContribution part) {
        if (part.run() == 0 || isRecent(part, entry.timeNanos())) {
            return part;
        }
        return part.at(tables.lastExportNanos(part.run()));
    }

    static Stream<GaugeContribution> recent(List<GaugeContribution> parts, long nowNanos) {
        return parts.stream().filter(part -> isRecent(part, nowNanos));
    }

    private static boolean isRecent(GaugeContribution part, long nowNanos) {
        return nowNanos - part.timeNanos() <= RECENT_NANOS;
    }
}
