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
 * Sums the last gauge values of processes as log formats 8 to 12 do, with all contributions to a sum in one row. This
 * class only replays old entries, and must not change.
 */
record LogFormat12GaugeSums(ProcessTables tables, EntryContext entry, GaugeMode mode, Consumer<Warning> warnings) {
    /** The age at which a contribution becomes stale. Prometheus drops a process's series after the same time. */
    private static final long RECENT_NANOS = Duration.ofMinutes(5).toNanos();

    private static final int CONTRIBUTIONS_MAX = 10_000;

    /**
     * Updates the sums to which a process's gauge points contribute, and returns them with the labels of their totals.
     */
    MetricFamily updateSums(
            GaugeRun.Owner owner, Predicate<DataPointKey> isCumulative, KeyedPoints points, Aggregation aggregation) {
        String name = points.family().name();
        SortedMap<PushedMetric, SortedMap<Long, GaugeContribution>> byTotal =
                new TreeMap<>(PushedMetric.EXPOSITION_ORDER);
        MetricCursor point = points.family().cursor();
        for (int i = 0; point.nextMetric(); i++) {
            double value =
                    CumulativeToDelta.decodeValue(point.value()).getGauge().getValue();
            DataPointKey pointKey = points.keys().get(i);
            GaugeContribution contribution = new GaugeContribution(
                    ProcessTables.contributionId(owner, pointKey),
                    entry.timeNanos(),
                    value,
                    isCumulative.test(pointKey) ? 0 : owner.run());
            byTotal.computeIfAbsent(
                            new PushedMetric(
                                    aggregation.labelsOfTotal(point.labels()), new byte[0], Optional.empty(), true),
                            any -> new TreeMap<>())
                    .put(contribution.id(), contribution);
        }
        MetricFamily.Builder sums = new MetricFamily.Builder();
        byTotal.forEach((total, updates) -> sums.add(total.labels(), recomputeSum(name, total.labels(), updates)));
        return sums.build(points.family().metadata());
    }

    /**
     * Stores the given contributions to one sum, drops stale contributions, and returns the encoded sum. Zero values
     * are not stored.
     */
    byte[] recomputeSum(String name, List<Label> labels, SortedMap<Long, GaugeContribution> updates) {
        List<GaugeContribution> contributions = new ArrayList<>(updates.values());
        contributions.removeIf(contribution -> contribution.value() == 0 || !Double.isFinite(contribution.value()));
        List<GaugeContribution> stored = tables.readContributions(name, labels);
        // The current mode decides, so a rule change also affects the contributions that are already stored.
        if (mode != GaugeMode.SUM_RECENT) {
            stored.replaceAll(this::renewIfStale);
        }
        filterRecent(stored, entry.timeNanos())
                .filter(contribution -> !updates.containsKey(contribution.id()))
                .forEachOrdered(contributions::add);
        if (contributions.size() > CONTRIBUTIONS_MAX) {
            warnings.accept(new Warning(Warning.Kind.TOO_MANY_LEVELS, name));
        }
        List<GaugeContribution> kept = contributions.subList(0, Math.min(contributions.size(), CONTRIBUTIONS_MAX));
        tables.putContributions(name, labels, kept, entry.format().supportsProcessGauges());
        double sum = 0;
        for (GaugeContribution contribution : kept) {
            sum += contribution.value();
        }
        Metric.Builder value = Metric.newBuilder();
        value.getGaugeBuilder().setValue(sum);
        return value.build().toByteArray();
    }

    /**
     * Renews a stale contribution from its run's last export time. This is done lazily, so that an export only needs to
     * renew its run, however many contributions the run has.
     */
    private GaugeContribution renewIfStale(GaugeContribution contribution) {
        if (contribution.run() == 0 || isRecent(contribution, entry.timeNanos())) {
            return contribution;
        }
        return contribution.withTime(tables.lastExportNanos(contribution.run()));
    }

    static Stream<GaugeContribution> filterRecent(List<GaugeContribution> contributions, long nowNanos) {
        return contributions.stream().filter(contribution -> isRecent(contribution, nowNanos));
    }

    private static boolean isRecent(GaugeContribution contribution, long nowNanos) {
        return nowNanos - contribution.timeNanos() <= RECENT_NANOS;
    }
}
