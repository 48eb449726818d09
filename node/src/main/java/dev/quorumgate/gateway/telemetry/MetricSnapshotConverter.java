package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Gauge;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.Quantile;
import dev.quorumgate.proto.client.Summary;
import dev.quorumgate.proto.client.Untyped;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts snapshots from the Prometheus client library to {@link MetricFamily}, so that the same encoder writes node
 * metrics and pushed metrics.
 */
final class MetricSnapshotConverter {
    private final Optional<Label> instance;

    MetricSnapshotConverter(Optional<Label> instance) {
        this.instance = instance;
    }

    /** Converts the non-empty snapshots to metric families, in no particular order. */
    List<MetricFamily> convert(MetricSnapshots snapshots) {
        List<MetricFamily> families = new ArrayList<>();
        for (MetricSnapshot snapshot : snapshots) {
            if (!snapshot.getDataPoints().isEmpty()) {
                families.add(toFamily(snapshot));
            }
        }
        return families;
    }

    /** Builds a gauge family with a single series. */
    MetricFamily buildGaugeFamily(String name, String help, double value, Label... labels) {
        byte[] encoded = toGaugeProto(value).build().toByteArray();
        return new MetricFamily.Builder()
                .add(withInstanceLabel(Stream.of(labels)), encoded)
                .build(new FamilyMetadata(name, MetricType.GAUGE, Optional.of(help), Optional.empty()));
    }

    private MetricFamily toFamily(MetricSnapshot snapshot) {
        if (snapshot instanceof CounterSnapshot counter) {
            return buildFamily(
                    snapshot,
                    "_total",
                    MetricType.COUNTER,
                    counter.getDataPoints(),
                    MetricSnapshotConverter::toCounterProto);
        } else if (snapshot instanceof GaugeSnapshot gauge) {
            return buildFamily(
                    snapshot, "", MetricType.GAUGE, gauge.getDataPoints(), point -> toGaugeProto(point.getValue()));
        } else if (snapshot instanceof InfoSnapshot info) {
            return buildFamily(snapshot, "_info", MetricType.GAUGE, info.getDataPoints(), point -> toGaugeProto(1));
        } else if (snapshot instanceof SummarySnapshot summary) {
            return buildFamily(
                    snapshot, "", MetricType.SUMMARY, summary.getDataPoints(), MetricSnapshotConverter::toSummaryProto);
        } else if (snapshot instanceof HistogramSnapshot histogram) {
            return buildFamily(
                    snapshot,
                    "",
                    MetricType.HISTOGRAM,
                    histogram.getDataPoints(),
                    MetricSnapshotConverter::toHistogramProto);
        } else if (snapshot instanceof UnknownSnapshot unknown) {
            return buildFamily(
                    snapshot, "", MetricType.UNTYPED, unknown.getDataPoints(), MetricSnapshotConverter::toUntypedProto);
        }
        throw new IllegalArgumentException("no node metric is a " + snapshot.getClass());
    }

    private <P extends DataPointSnapshot> MetricFamily buildFamily(
            MetricSnapshot snapshot,
            String suffix,
            MetricType type,
            List<P> points,
            Function<P, Metric.Builder> toProto) {
        MetricFamily.Builder family = new MetricFamily.Builder();
        for (P point : points) {
            List<Label> labels = withInstanceLabel(
                    point.getLabels().stream().map(label -> new Label(label.getName(), label.getValue())));
            family.add(labels, toProto.apply(point).build().toByteArray());
        }
        return family.build(new FamilyMetadata(
                snapshot.getMetadata().getPrometheusName() + suffix,
                type,
                Optional.ofNullable(snapshot.getMetadata().getHelp()),
                Optional.empty()));
    }

    private List<Label> withInstanceLabel(Stream<Label> labels) {
        List<Label> all = labels.collect(Collectors.toCollection(ArrayList::new));
        instance.ifPresent(all::add);
        all.sort(Label.BY_NAME);
        return all;
    }

    private static Metric.Builder toCounterProto(CounterSnapshot.CounterDataPointSnapshot point) {
        return Metric.newBuilder().setCounter(Counter.newBuilder().setValue(point.getValue()));
    }

    private static Metric.Builder toGaugeProto(double value) {
        return Metric.newBuilder().setGauge(Gauge.newBuilder().setValue(value));
    }

    private static Metric.Builder toUntypedProto(UnknownSnapshot.UnknownDataPointSnapshot point) {
        return Metric.newBuilder().setUntyped(Untyped.newBuilder().setValue(point.getValue()));
    }

    private static Metric.Builder toSummaryProto(SummarySnapshot.SummaryDataPointSnapshot point) {
        Summary.Builder summary =
                Summary.newBuilder().setSampleCount(point.getCount()).setSampleSum(point.getSum());
        point.getQuantiles()
                .forEach(quantile -> summary.addQuantile(Quantile.newBuilder()
                        .setQuantile(quantile.getQuantile())
                        .setValue(quantile.getValue())));
        return Metric.newBuilder().setSummary(summary);
    }

    private static Metric.Builder toHistogramProto(HistogramSnapshot.HistogramDataPointSnapshot point) {
        Histogram.Builder histogram =
                Histogram.newBuilder().setSampleCount(point.getCount()).setSampleSum(point.getSum());
        ClassicHistogramBuckets buckets = point.getClassicBuckets();
        long cumulative = 0;
        for (int i = 0; i < buckets.size(); i++) {
            cumulative += buckets.getCount(i);
            histogram.addBucket(
                    Bucket.newBuilder().setCumulativeCount(cumulative).setUpperBound(buckets.getUpperBound(i)));
        }
        return Metric.newBuilder().setHistogram(histogram);
    }
}
