package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.Counts;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;

/** Collects the samples of a histogram or gauge histogram family. */
public final class HistogramSamples extends DistributionSamples {
    public HistogramSamples(String name, TextScanner scanner) {
        super("le", "histogram", name, scanner);
    }

    @Override
    void checkCount(double count) throws MalformedPushException {
        checkNonNegative("count", count);
    }

    @Override
    void checkValue(double value) throws MalformedPushException {
        checkNonNegative("bucket population", value);
    }

    @Override
    Metric toProto(DistributionBuilder metric) {
        Histogram.Builder histogram = Histogram.newBuilder();
        if (metric.hasSum()) {
            histogram.setSampleSum(metric.sum());
        }
        if (metric.createdTimestamp() != null) {
            histogram.setCreatedTimestamp(metric.createdTimestamp());
        }
        if (hasIntegerCounts(metric)) {
            addIntegerCounts(metric, histogram);
        } else {
            addFloatCounts(metric, histogram);
        }
        return Metric.newBuilder().setHistogram(histogram).build();
    }

    private static boolean hasIntegerCounts(DistributionBuilder metric) {
        boolean allIntegers = Counts.isInteger(metric.count());
        for (int i = 0; i < metric.size(); i++) {
            allIntegers &= Counts.isInteger(metric.value(i));
        }
        return allIntegers;
    }

    private static void addIntegerCounts(DistributionBuilder metric, Histogram.Builder histogram) {
        if (metric.hasCount()) {
            histogram.setSampleCount(Counts.toUnsigned(metric.count()));
        }
        for (int i = 0; i < metric.size(); i++) {
            histogram.addBucket(newBucket(metric, i).setCumulativeCount(Counts.toUnsigned(metric.value(i))));
        }
    }

    private static void addFloatCounts(DistributionBuilder metric, Histogram.Builder histogram) {
        // A missing count becomes zero, as in the Pushgateway.
        histogram.setSampleCountFloat(normalizeNegativeZero(metric.count()));
        for (int i = 0; i < metric.size(); i++) {
            histogram.addBucket(newBucket(metric, i).setCumulativeCountFloat(normalizeNegativeZero(metric.value(i))));
        }
    }

    /** Converts a count of -0 to 0, for consistency with integer counts. */
    private static double normalizeNegativeZero(double count) {
        return Math.abs(count);
    }

    private static Bucket.Builder newBucket(DistributionBuilder metric, int index) {
        Bucket.Builder bucket = Bucket.newBuilder().setUpperBound(metric.bound(index));
        Exemplar exemplar = metric.exemplar(index);
        return exemplar == null ? bucket : bucket.setExemplar(exemplar);
    }
}
