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
 * Sums the last gauge values of the processes that have exported recently. Each sum is recomputed from its
 * contributions, so a deletion or an evicted contribution causes no lasting error. The constants are part of the log
 * format.
 */
record GaugeSums(ProcessTables tables, EntryContext entry, GaugeMode mode, Consumer<Warning> warnings) {
    /** The age at which a contribution becomes stale. Prometheus drops a process's series after the same time. */
    private static final long RECENT_NANOS = Duration.ofMinutes(5).toNanos();

    private static final int PARTS_MAX = 10_000;

    /**
     * Updates the sums to which a process's gauge points contribute, and returns them with the labels of their totals.
     */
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

    /**
     * Stores the given contributions to one sum, drops stale contributions, and returns the encoded sum. Zero values
     * are not stored.
     */
    byte[] sum(String name, List<Label> labels, SortedMap<Long, GaugeContribution> levels) {
        List<GaugeContribution> parts = new ArrayList<>(levels.values());
        parts.removeIf(part -> part.level() == 0 || !Double.isFinite(part.level()));
        List<GaugeContribution> earlier = tables.parts(name, labels);
        // The current mode decides, so a rule change also affects the contributions that are already stored.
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

    /**
     * Renews a stale contribution from its run's last export time. This is done lazily, so that an export only needs to
     * renew its run, however many contributions the run has.
     */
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
