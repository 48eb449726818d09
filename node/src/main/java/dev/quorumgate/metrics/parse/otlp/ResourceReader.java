package dev.quorumgate.metrics.parse.otlp;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.DataPointFlags;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Converts the metrics of one OTLP resource to Prometheus families. An invalid data point is rejected without affecting
 * the other points. Single-use.
 */
final class ResourceReader {

    /** Names and help strings are limited in length because every command of a split export repeats them. */
    private static final int NAME_LENGTH_MAX = 500;

    private static final int HELP_LENGTH_MAX = 4000;

    /** The job name for a resource without {@code service.name}. The SDKs use the same default. */
    private static final String UNKNOWN_SERVICE = "unknown_service";

    /**
     * Flink's instrumentation scope. Flink sends a histogram's cumulative count with the start time of the last
     * interval. Each task has its own series, so the count is stored as a last value, like a gauge.
     */
    private static final String FLINK_SCOPE = "flink.common.metrics";

    private final String job;
    private final ExportingProcessBuilder process;
    private final List<Warning> warnings = new ArrayList<>();
    private final List<ExportedFamily> families = new ArrayList<>();

    /** The points of each metric, by its hash, because a collector may split a metric into several entries. */
    private final Map<Long, List<ExportedFamily.Point>> pointsByMetric = new HashMap<>();

    private RefusedPoints refused = RefusedPoints.NONE;
    private long fingerprint;

    /** The fields common to all OTLP data point types. */
    private record Point(List<KeyValue> attributes, long startNanos, long timeNanos, int flags, ValueConverter value) {
        boolean hasValue() {
            return (flags & DataPointFlags.DATA_POINT_FLAGS_NO_RECORDED_VALUE_MASK_VALUE) == 0;
        }
    }

    private interface ValueConverter {
        dev.quorumgate.proto.client.Metric convert() throws InvalidPointException;
    }

    private ResourceReader(List<KeyValue> attributes) {
        this.process = new ExportingProcessBuilder(attributes);
        String namespace = process.attributeValue("service.namespace");
        String service = process.attributeValue("service.name");
        String stated = process.attributeValue(ExportedResource.GROUPING_PREFIX + GroupingKey.JOB);
        this.job = stated.isEmpty()
                ? (namespace.isEmpty() ? "" : namespace + "/") + (service.isEmpty() ? UNKNOWN_SERVICE : service)
                : stated;
        this.fingerprint = process.resourceHash();
    }

    static ExportedResource read(ResourceMetrics resourceMetrics) {
        List<KeyValue> attributes = resourceMetrics.getResource().getAttributesList();
        ResourceReader reader = new ResourceReader(attributes);
        for (ScopeMetrics scope : resourceMetrics.getScopeMetricsList()) {
            long scopeHash = Hash64.mix(Hash64.of(scope.getScope().toByteArray()), Hash64.of(scope.getSchemaUrl()));
            boolean isFlink = scope.getScope().getName().endsWith(FLINK_SCOPE);
            scope.getMetricsList()
                    .forEach(metric -> reader.readMetric(metric, scopeHash, isFlink && metric.hasSummary()));
        }
        return new ExportedResource(
                Utf16.truncate(reader.job, NAME_LENGTH_MAX),
                attributes,
                reader.process.build(reader.job, reader.fingerprint, reader.warnings),
                reader.families,
                reader.refused,
                reader.fingerprint,
                reader.process.hasUniqueContent());
    }

    /**
     * Converts a metric and adds its valid data points to the result. The description is part of the stream identity,
     * because two instruments may differ in nothing else.
     */
    private void readMetric(Metric metric, long scopeHash, boolean isLastValue) {

        FamilyMetadata metadata = metadataOf(metric);
        Optional<Temporality> temporality = isLastValue ? Optional.of(Temporality.CURRENT) : temporalityOf(metric);
        // A point without a value ends a last-value series, but does not affect a total.
        Stream<Point> points = pointsOf(metric)
                .filter(point -> point.hasValue() || temporality.equals(Optional.of(Temporality.CURRENT)));
        Optional<String> error = findMetricError(metadata.name(), temporality);
        if (error.isPresent()) {
            rejectPoints(metric, points.count(), error.get());
            return;
        }
        long metricHash = Stream.of(
                        metric.getName(),
                        metric.getUnit(),
                        metric.getDescription(),
                        metric.getDataCase().name())
                .mapToLong(Hash64::of)
                .reduce(scopeHash, Hash64::mix);
        List<ExportedFamily.Point> validPoints = new ArrayList<>();
        points.forEachOrdered(point -> {
            try {
                ExportedFamily.Point converted =
                        convertPoint(point, metricHash, encodeValue(point, metadata, temporality.orElseThrow()));
                process.recordPoint(converted.key(), temporality.orElseThrow(), !metric.hasGauge() && !isLastValue);
                validPoints.add(converted);
            } catch (InvalidPointException e) {
                rejectPoints(metric, 1, String.valueOf(e.getMessage()));
            }
        });
        if (validPoints.isEmpty()) {
            return;
        }
        boolean isUpDownCounter = metric.hasSum() && temporality.orElseThrow() == Temporality.CURRENT;
        long kind = Hash64.mix(
                Hash64.of(temporality.orElseThrow().name()), metadata.type().number());
        List<ExportedFamily.Point> earlier = pointsByMetric.putIfAbsent(Hash64.mix(metricHash, kind), validPoints);
        if (earlier == null) {
            families.add(new ExportedFamily(metadata, temporality.orElseThrow(), isUpDownCounter, validPoints));
        } else {
            earlier.addAll(validPoints);
        }
    }

    private Optional<String> findMetricError(String name, Optional<Temporality> temporality) {
        if (job.length() > NAME_LENGTH_MAX) {
            return Optional.of("belongs to a service whose name has more than " + NAME_LENGTH_MAX + " characters");
        }
        if (name.isEmpty() || name.length() > NAME_LENGTH_MAX) {
            return Optional.of(
                    "needs a name with an ASCII letter or a digit, and at most " + NAME_LENGTH_MAX + " characters");
        }
        return temporality.isEmpty()
                ? Optional.of("needs the aggregationTemporality 1 for delta, or 2 for cumulative")
                : Optional.empty();
    }

    /** The reason is public, so it must quote no name, attribute or value. */
    private void rejectPoints(Metric metric, long pointCount, String reason) {
        refused = refused.plus(
                pointCount,
                Reason.of("the metric \"%s\" %s", Utf16.truncate(metric.getName(), 100), Reason.ofPublic(reason)));
    }

    private byte[] encodeValue(Point point, FamilyMetadata metadata, Temporality temporality)
            throws InvalidPointException {
        if (!point.hasValue()) {
            return ExportedFamily.staleMarker();
        }
        var value = point.value.convert();
        if (temporality == Temporality.DELTA
                && !Double.isFinite(value.getGauge().getValue())) {
            throw new InvalidPointException("has a change that is not finite");
        }
        if (warnings.isEmpty() && DataPointConverter.lacksSum(value)) {
            warnings.add(new Warning(Warning.Kind.NO_SUM, metadata.name()));
        }
        return value.toByteArray();
    }

    private ExportedFamily.Point convertPoint(Point point, long metricHash, byte[] value) throws InvalidPointException {
        if (point.timeNanos <= 0) {
            throw new InvalidPointException("has a point without a valid timeUnixNano");
        }
        List<Label> labels = OtlpAttributes.toLabels(point.attributes, OtlpNames::toLabelName);
        DataPointConverter.checkValueSize(value.length);
        long seriesHash = Hash64.mix(metricHash, OtlpAttributes.hash(point.attributes));
        long streamHash = Hash64.mix(seriesHash, point.startNanos);
        fingerprint = Hash64.mix(Hash64.mix(Hash64.mix(fingerprint, streamHash), point.timeNanos), Hash64.of(value));

        return new ExportedFamily.Point(
                new PushedMetric(labels, value, Optional.empty(), true),
                new DataPointKey(seriesHash, Math.max(0, point.startNanos), point.timeNanos));
    }

    private static FamilyMetadata metadataOf(Metric metric) {
        MetricType type = switch (metric.getDataCase()) {
            case SUM -> metric.getSum().getIsMonotonic() ? MetricType.COUNTER : MetricType.GAUGE;
            case HISTOGRAM, EXPONENTIAL_HISTOGRAM -> MetricType.HISTOGRAM;
            case SUMMARY -> MetricType.SUMMARY;
            case GAUGE, DATA_NOT_SET -> MetricType.GAUGE;
        };
        boolean isRatio = metric.hasGauge() && metric.getUnit().equals("1");
        return new FamilyMetadata(
                OtlpNames.toMetricName(
                        metric.getName(),
                        metric.getUnit(),
                        type == MetricType.COUNTER ? "total" : isRatio ? "ratio" : ""),
                type,
                Optional.of(Utf16.truncate(metric.getDescription(), HELP_LENGTH_MAX))
                        .filter(help -> !help.isEmpty()),
                Optional.empty());
    }

    /**
     * Returns a metric's temporality, or empty if it is unspecified. A cumulative up-down counter has a current
     * value, because a total that includes the last values of all exited processes would be meaningless.
     */
    private static Optional<Temporality> temporalityOf(Metric metric) {
        return switch (metric.getDataCase()) {
            case SUM ->
                toTemporality(metric.getSum().getAggregationTemporality())
                        .map(declared -> declared == Temporality.CUMULATIVE
                                        && !metric.getSum().getIsMonotonic()
                                ? Temporality.CURRENT
                                : declared);
            case HISTOGRAM -> toTemporality(metric.getHistogram().getAggregationTemporality());
            case EXPONENTIAL_HISTOGRAM ->
                toTemporality(metric.getExponentialHistogram().getAggregationTemporality());
            case SUMMARY ->
                Optional.of(
                        pointsOf(metric).allMatch(ResourceReader::coversAlignedInterval)
                                ? Temporality.DELTA
                                : Temporality.CUMULATIVE);
            case GAUGE, DATA_NOT_SET -> Optional.of(Temporality.CURRENT);
        };
    }

    /**
     * Returns whether a data point covers exactly one aligned interval. Summaries have no temporality field, but
     * Micrometer aligns the timestamps of its deltas to its export step.
     */
    private static boolean coversAlignedInterval(Point point) {
        long step = point.timeNanos - point.startNanos;
        return point.startNanos > 0
                && step > 0
                && step % ExportingProcessBuilder.SECOND == 0
                && point.startNanos % step == 0;
    }

    private static Optional<Temporality> toTemporality(AggregationTemporality declared) {
        return switch (declared) {
            case AGGREGATION_TEMPORALITY_DELTA -> Optional.of(Temporality.DELTA);
            case AGGREGATION_TEMPORALITY_CUMULATIVE -> Optional.of(Temporality.CUMULATIVE);
            default -> Optional.empty();
        };
    }

    private static Stream<Point> pointsOf(Metric metric) {
        return switch (metric.getDataCase()) {
            case GAUGE -> wrapNumberPoints(metric.getGauge().getDataPointsList(), false);
            case SUM ->
                wrapNumberPoints(
                        metric.getSum().getDataPointsList(), metric.getSum().getIsMonotonic());
            case HISTOGRAM ->
                metric.getHistogram().getDataPointsList().stream()
                        .map(p -> new Point(
                                p.getAttributesList(),
                                p.getStartTimeUnixNano(),
                                p.getTimeUnixNano(),
                                p.getFlags(),
                                () -> DataPointConverter.toHistogram(p)));
            case EXPONENTIAL_HISTOGRAM ->
                metric.getExponentialHistogram().getDataPointsList().stream()
                        .map(p -> new Point(
                                p.getAttributesList(),
                                p.getStartTimeUnixNano(),
                                p.getTimeUnixNano(),
                                p.getFlags(),
                                () -> DataPointConverter.toNativeHistogram(p)));
            case SUMMARY ->
                metric.getSummary().getDataPointsList().stream()
                        .map(p -> new Point(
                                p.getAttributesList(),
                                p.getStartTimeUnixNano(),
                                p.getTimeUnixNano(),
                                p.getFlags(),
                                () -> DataPointConverter.toSummary(p)));
            case DATA_NOT_SET -> Stream.empty();
        };
    }

    private static Stream<Point> wrapNumberPoints(List<NumberDataPoint> points, boolean isCounter) {
        return points.stream()
                .map(p -> new Point(
                        p.getAttributesList(),
                        p.getStartTimeUnixNano(),
                        p.getTimeUnixNano(),
                        p.getFlags(),
                        () -> isCounter ? DataPointConverter.toCounter(p) : DataPointConverter.toGauge(p)));
    }
}
