package dev.quorumgate.metrics.parse.otlp;

import dev.quorumgate.metrics.format.MalformedPushException;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.ExponentialHistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Builds OTLP requests. Attributes are written as {@code key=value}. */
public final class TestExports {
    public static final AggregationTemporality DELTA = AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA;
    public static final AggregationTemporality CUMULATIVE = AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE;

    /**
     * The default start time of data points, in nanoseconds. It has only millisecond resolution, so it identifies a
     * process only together with an instance ID.
     */
    public static final long START = 1_600_000_000_001_000_000L;

    public static final long TIME = START + 60_000_000_000L;

    private TestExports() {}

    public static ExportMetricsServiceRequest request(ResourceMetrics... resources) {
        return ExportMetricsServiceRequest.newBuilder()
                .addAllResourceMetrics(List.of(resources))
                .build();
    }

    /** Returns the first resource of a request, as a node reads it. */
    public static ExportedResource read(ExportMetricsServiceRequest request) {
        try {
            return OtlpEncoding.PROTOBUF
                    .parseRequest(request.toByteString().newInput(), bytes -> {})
                    .get(0);
        } catch (MalformedPushException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns an export request from the given instance of the service {@code etl}. */
    public static ExportMetricsServiceRequest ofProcess(String instance, Metric.Builder... metrics) {
        return request(resource("service.name=etl service.instance.id=" + instance, metrics));
    }

    public static ResourceMetrics resource(String attributes, Metric.Builder... metrics) {
        ResourceMetrics.Builder resource = ResourceMetrics.newBuilder();
        resource.getResourceBuilder().addAllAttributes(attributes(attributes));
        Stream.of(metrics).forEach(resource.addScopeMetricsBuilder()::addMetrics);
        return resource.build();
    }

    public static List<KeyValue> attributes(String pairs) {
        return Stream.of(pairs.split(" ", -1))
                .filter(pair -> !pair.isEmpty())
                .map(pair -> pair.split("=", 2))
                .map(pair -> KeyValue.newBuilder()
                        .setKey(pair[0])
                        .setValue(AnyValue.newBuilder().setStringValue(pair[1]))
                        .build())
                .toList();
    }

    public static NumberDataPoint.Builder point(double value, String attributes) {
        return NumberDataPoint.newBuilder()
                .setStartTimeUnixNano(START)
                .setTimeUnixNano(TIME)
                .setAsDouble(value)
                .addAllAttributes(attributes(attributes));
    }

    public static Metric.Builder counter(String name, AggregationTemporality temporality, double value) {
        return counter(name, temporality, point(value, ""));
    }

    public static Metric.Builder counter(
            String name, AggregationTemporality temporality, NumberDataPoint.Builder... points) {
        Metric.Builder metric = Metric.newBuilder().setName(name);
        Stream.of(points)
                .forEach(
                        metric.getSumBuilder().setIsMonotonic(true).setAggregationTemporality(temporality)
                                ::addDataPoints);
        return metric;
    }

    public static Metric.Builder upDownCounter(String name, AggregationTemporality temporality, double value) {
        Metric.Builder metric = counter(name, temporality, value);
        metric.getSumBuilder().setIsMonotonic(false);
        return metric;
    }

    public static Metric.Builder gauge(String name, double value) {
        Metric.Builder metric = Metric.newBuilder().setName(name);
        metric.getGaugeBuilder().addDataPoints(point(value, ""));
        return metric;
    }

    /** Returns a histogram data point that counts the observations in buckets with the given bounds. */
    public static HistogramDataPoint.Builder histogramPoint(List<Double> bounds, List<Integer> observations) {
        Long[] counts = new Long[bounds.size() + 1];
        Arrays.fill(counts, 0L);
        observations.forEach(value ->
                counts[(int) bounds.stream().filter(bound -> bound < value).count()]++);
        return HistogramDataPoint.newBuilder()
                .setStartTimeUnixNano(START)
                .setTimeUnixNano(TIME)
                .addAllExplicitBounds(bounds)
                .addAllBucketCounts(List.of(counts))
                .setCount(observations.size())
                .setSum(observations.stream().mapToInt(value -> value).sum());
    }

    public static Metric.Builder histogram(
            String name, AggregationTemporality temporality, HistogramDataPoint.Builder... points) {
        Metric.Builder metric = Metric.newBuilder().setName(name);
        Stream.of(points).forEach(metric.getHistogramBuilder().setAggregationTemporality(temporality)::addDataPoints);
        return metric;
    }

    /**
     * Returns an exponential histogram data point. Like the SDKs, uses the highest scale at which the observations fit
     * into 160 buckets per sign.
     */
    public static ExponentialHistogramDataPoint.Builder exponentialPoint(List<Integer> observations) {
        int scale = 20;
        while (Math.max(
                        bucketIndexes(observations, 1, scale).span(),
                        bucketIndexes(observations, -1, scale).span())
                > 160) {
            scale--;
        }
        return ExponentialHistogramDataPoint.newBuilder()
                .setStartTimeUnixNano(START)
                .setTimeUnixNano(TIME)
                .setScale(scale)
                .setCount(observations.size())
                .setSum(observations.stream().mapToInt(value -> value).sum())
                .setZeroCount(Collections.frequency(observations, 0))
                .setPositive(bucketIndexes(observations, 1, scale).toBuckets())
                .setNegative(bucketIndexes(observations, -1, scale).toBuckets());
    }

    /** Returns the OTLP exponential bucket index of a positive value at the given scale. */
    public static int bucketIndex(int value, int scale) {
        return ((int) Math.ceil(Math.scalb(Math.log(value) / Math.log(2), 20)) - 1) >> (20 - scale);
    }

    private static BucketIndexes bucketIndexes(List<Integer> observations, int sign, int scale) {
        return new BucketIndexes(observations.stream()
                .filter(value -> Integer.signum(value) == sign)
                .map(value -> bucketIndex(Math.abs(value), scale))
                .sorted()
                .toList());
    }

    private record BucketIndexes(List<Integer> sorted) {
        int span() {
            return sorted.isEmpty() ? 0 : sorted.get(sorted.size() - 1) - sorted.get(0) + 1;
        }

        ExponentialHistogramDataPoint.Buckets.Builder toBuckets() {
            ExponentialHistogramDataPoint.Buckets.Builder buckets = ExponentialHistogramDataPoint.Buckets.newBuilder();
            for (int i = 0; i < span(); i++) {
                buckets.setOffset(sorted.get(0)).addBucketCounts(Collections.frequency(sorted, sorted.get(0) + i));
            }
            return buckets;
        }
    }

    public static Metric.Builder exponentialHistogram(
            String name, AggregationTemporality temporality, ExponentialHistogramDataPoint.Builder point) {
        Metric.Builder metric = Metric.newBuilder().setName(name);
        metric.getExponentialHistogramBuilder()
                .setAggregationTemporality(temporality)
                .addDataPoints(point);
        return metric;
    }
}
