package dev.quorumgate.metrics.parse.otlp;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PointStream;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.RefusedPoints;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.DataPointFlags;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Translates the metrics of one resource. An invalid point is left out, and does not affect the others. For one use. */
final class ResourceReader {
    /** The streams of a named process that start within about a second have one sender, which saves memory. */
    private static final int SAME_START_BITS = 30;

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final List<String> HOSTS = List.of("host.name", "host.id", "container.id", "k8s.pod.uid");

    /** Each part of a large export repeats these texts. */
    private static final int NAME_LENGTH_MAX = 500;

    private static final int HELP_LENGTH_MAX = 4000;

    /** About 5,000 classic buckets. */
    private static final int VALUE_BYTES_MAX = 64 << 10;

    /** The name that SDKs use in the same case. */
    private static final String NO_SERVICE = "unknown_service";

    private final String job;
    private final long resourceHash;
    private final boolean isNamed;
    private final List<ExportedFamily> families = new ArrayList<>();
    private RefusedPoints refused = RefusedPoints.NONE;
    private long fingerprint;
    private boolean hasFineTimes;

    /** The fields that all kinds of points have. */
    private record Point(List<KeyValue> attributes, long startNanos, long timeNanos, int flags, Value value) {}

    private interface Value {
        dev.quorumgate.proto.client.Metric read() throws InvalidPointException;
    }

    private ResourceReader(List<KeyValue> attributes) {
        Predicate<String> has = key -> attribute(attributes, key).isPresent();
        this.job = attribute(attributes, "service.namespace")
                        .map(namespace -> namespace + "/")
                        .orElse("")
                + attribute(attributes, "service.name").orElse(NO_SERVICE);
        this.resourceHash = Attributes.hash(attributes);
        this.fingerprint = resourceHash;
        this.isNamed = has.test(OtlpNames.INSTANCE_ID)
                || has.test("faas.instance")
                || (has.test("process.pid") && HOSTS.stream().anyMatch(has));
    }

    private static Optional<String> attribute(List<KeyValue> attributes, String key) {
        return attributes.stream()
                .filter(attribute -> attribute.getKey().equals(key))
                .map(attribute -> Attributes.text(attribute.getValue()))
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    static ExportedResource read(ResourceMetrics sent) {
        List<KeyValue> attributes = sent.getResource().getAttributesList();
        ResourceReader reader = new ResourceReader(attributes);
        for (ScopeMetrics scope : sent.getScopeMetricsList()) {
            long ofScope = Hash64.mix(Hash64.of(scope.getScope().toByteArray()), Hash64.of(scope.getSchemaUrl()));
            scope.getMetricsList().forEach(metric -> reader.read(metric, ofScope));
        }
        return new ExportedResource(
                Utf16.cut(reader.job, NAME_LENGTH_MAX),
                attributes,
                reader.families,
                reader.refused,
                reader.fingerprint,
                reader.isNamed || reader.hasFineTimes);
    }

    /** Two instruments can differ only in their descriptions, so those are part of a stream. */
    private void read(Metric metric, long ofScope) {
        Stream<Point> points = pointsOf(metric)
                .filter(point -> (point.flags & DataPointFlags.DATA_POINT_FLAGS_NO_RECORDED_VALUE_MASK_VALUE) == 0);
        FamilyMetadata metadata = metadataOf(metric);
        Optional<Temporality> temporality = temporalityOf(metric);
        Optional<String> mistake = mistakeIn(metadata.name(), temporality);
        if (mistake.isPresent()) {
            refuse(metric, points.count(), mistake.get());
            return;
        }
        long ofMetric = Stream.of(
                        metric.getName(),
                        metric.getUnit(),
                        metric.getDescription(),
                        metric.getDataCase().name())
                .mapToLong(Hash64::of)
                .reduce(ofScope, Hash64::mix);
        List<ExportedFamily.Point> valid = new ArrayList<>();
        points.forEachOrdered(point -> {
            try {
                valid.add(read(point, ofMetric, temporality.orElseThrow()));
            } catch (InvalidPointException e) {
                refuse(metric, 1, String.valueOf(e.getMessage()));
            }
        });
        if (!valid.isEmpty()) {
            families.add(new ExportedFamily(metadata, temporality.orElseThrow(), valid));
        }
    }

    private Optional<String> mistakeIn(String name, Optional<Temporality> temporality) {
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

    private void refuse(Metric metric, long points, String reason) {
        refused = refused.plus(points, "the metric \"" + Utf16.cut(metric.getName(), 100) + "\" " + reason);
    }

    private ExportedFamily.Point read(Point point, long ofMetric, Temporality temporality)
            throws InvalidPointException {
        if (point.timeNanos <= 0) {
            throw new InvalidPointException("has a point without a valid timeUnixNano");
        }
        if (temporality == Temporality.CUMULATIVE && point.startNanos <= 0) {
            throw new InvalidPointException(
                    "is cumulative, so it needs a startTimeUnixNano, which separates one run from the next");
        }
        List<Label> labels = Attributes.labels(point.attributes, OtlpNames::label);
        if (!labels.isEmpty() && labels.get(0).name().isEmpty()) {
            throw new InvalidPointException("has an attribute without a key");
        }
        byte[] value = point.value.read().toByteArray();
        if (value.length > VALUE_BYTES_MAX) {
            throw new InvalidPointException(
                    "has a point of more than " + VALUE_BYTES_MAX + " bytes; use fewer buckets");
        }
        long id = Hash64.mix(Hash64.mix(ofMetric, Attributes.hash(point.attributes)), point.startNanos);
        long start = isNamed ? Math.max(1, point.startNanos >> SAME_START_BITS << SAME_START_BITS) : point.startNanos;
        fingerprint = Hash64.mix(Hash64.mix(Hash64.mix(fingerprint, id), point.timeNanos), Hash64.of(value));
        hasFineTimes |= point.startNanos % NANOS_PER_MILLI != 0 || point.timeNanos % NANOS_PER_MILLI != 0;
        return new ExportedFamily.Point(
                new PushedMetric(labels, value, Optional.empty(), true),
                new PointStream(Hash64.mix(resourceHash, start), id, start, point.timeNanos));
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
                OtlpNames.metric(
                        metric.getName(),
                        metric.getUnit(),
                        type == MetricType.COUNTER ? "total" : isRatio ? "ratio" : ""),
                type,
                Optional.of(Utf16.cut(metric.getDescription(), HELP_LENGTH_MAX)).filter(help -> !help.isEmpty()),
                Optional.empty());
    }

    /** The cumulative value of an up-down counter is a level. A sum of the levels of processes that have ended would mean nothing. */
    private static Optional<Temporality> temporalityOf(Metric metric) {
        return switch (metric.getDataCase()) {
            case SUM ->
                of(metric.getSum().getAggregationTemporality())
                        .map(sent -> sent == Temporality.CUMULATIVE
                                        && !metric.getSum().getIsMonotonic()
                                ? Temporality.CURRENT
                                : sent);
            case HISTOGRAM -> of(metric.getHistogram().getAggregationTemporality());
            case EXPONENTIAL_HISTOGRAM -> of(metric.getExponentialHistogram().getAggregationTemporality());
            case SUMMARY -> Optional.of(Temporality.CUMULATIVE);
            case GAUGE, DATA_NOT_SET -> Optional.of(Temporality.CURRENT);
        };
    }

    private static Optional<Temporality> of(AggregationTemporality sent) {
        return switch (sent) {
            case AGGREGATION_TEMPORALITY_DELTA -> Optional.of(Temporality.DELTA);
            case AGGREGATION_TEMPORALITY_CUMULATIVE -> Optional.of(Temporality.CUMULATIVE);
            default -> Optional.empty();
        };
    }

    private static Stream<Point> pointsOf(Metric metric) {
        return switch (metric.getDataCase()) {
            case GAUGE -> numbers(metric.getGauge().getDataPointsList(), false);
            case SUM ->
                numbers(metric.getSum().getDataPointsList(), metric.getSum().getIsMonotonic());
            case HISTOGRAM ->
                metric.getHistogram().getDataPointsList().stream()
                        .map(p -> new Point(
                                p.getAttributesList(),
                                p.getStartTimeUnixNano(),
                                p.getTimeUnixNano(),
                                p.getFlags(),
                                () -> PointValues.histogram(p)));
            case EXPONENTIAL_HISTOGRAM ->
                metric.getExponentialHistogram().getDataPointsList().stream()
                        .map(p -> new Point(
                                p.getAttributesList(),
                                p.getStartTimeUnixNano(),
                                p.getTimeUnixNano(),
                                p.getFlags(),
                                () -> PointValues.nativeHistogram(p)));
            case SUMMARY ->
                metric.getSummary().getDataPointsList().stream()
                        .map(p -> new Point(
                                p.getAttributesList(),
                                p.getStartTimeUnixNano(),
                                p.getTimeUnixNano(),
                                p.getFlags(),
                                () -> PointValues.summary(p)));
            case DATA_NOT_SET -> Stream.empty();
        };
    }

    private static Stream<Point> numbers(List<NumberDataPoint> points, boolean isCounter) {
        return points.stream()
                .map(p -> new Point(
                        p.getAttributesList(),
                        p.getStartTimeUnixNano(),
                        p.getTimeUnixNano(),
                        p.getFlags(),
                        () -> isCounter ? PointValues.counter(p) : PointValues.gauge(p)));
    }
}
