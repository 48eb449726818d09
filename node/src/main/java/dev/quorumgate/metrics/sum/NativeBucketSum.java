package dev.quorumgate.metrics.sum;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.proto.client.BucketSpan;
import dev.quorumgate.proto.client.Histogram;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.DoubleConsumer;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntToLongFunction;
import java.util.function.LongConsumer;

/**
 * Accumulates either the positive or the negative buckets of native histograms. Spans are in ascending order, so each
 * addition merges two sorted arrays.
 */
final class NativeBucketSum {
    /** The bucket index limit, which exceeds the index of any double at the highest resolution. */
    private static final int INDEX_MAX = 1 << 19;

    /** The bucket count is limited because each push to a series decodes all its buckets. */
    private static final int BUCKETS_MAX = 10_000;

    private final int schema;

    // The buckets that are not empty.
    private int[] indexes = {};
    private double[] counts = {};
    private int size;

    NativeBucketSum(int schema) {
        this.schema = schema;
    }

    /** Returns a histogram's negative buckets at the given schema, which must not exceed the histogram's schema. */
    static NativeBucketSum ofNegativeBuckets(Histogram histogram, int schema) throws NotAddableException {
        NativeBucketSum sum = new NativeBucketSum(schema);
        sum.addNegativeBuckets(histogram);
        return sum;
    }

    static NativeBucketSum ofPositiveBuckets(Histogram histogram, int schema) throws NotAddableException {
        NativeBucketSum sum = new NativeBucketSum(schema);
        sum.addPositiveBuckets(histogram);
        return sum;
    }

    static NativeBucketSum of(int schema, SortedMap<Integer, Double> byIndex) {
        NativeBucketSum sum = new NativeBucketSum(schema);
        sum.indexes = new int[byIndex.size()];
        sum.counts = new double[byIndex.size()];
        byIndex.forEach(sum::appendBucket);
        return sum;
    }

    void addNegativeBuckets(Histogram histogram) throws NotAddableException {
        add(
                histogram.getSchema(),
                histogram.getNegativeSpanList(),
                HistogramSum.hasFractionalCounts(histogram)
                        ? copyCounts(histogram.getNegativeCountCount(), histogram::getNegativeCount)
                        : deltasToCounts(histogram.getNegativeDeltaCount(), histogram::getNegativeDelta));
    }

    void addPositiveBuckets(Histogram histogram) throws NotAddableException {
        add(
                histogram.getSchema(),
                histogram.getPositiveSpanList(),
                HistogramSum.hasFractionalCounts(histogram)
                        ? copyCounts(histogram.getPositiveCountCount(), histogram::getPositiveCount)
                        : deltasToCounts(histogram.getPositiveDeltaCount(), histogram::getPositiveDelta));
    }

    private static double[] deltasToCounts(int size, IntToLongFunction deltas) {
        double[] counts = new double[size];
        long count = 0;
        for (int i = 0; i < size; i++) {
            count += deltas.applyAsLong(i);
            counts[i] = (double) count;
        }
        return counts;
    }

    private static double[] copyCounts(int size, IntToDoubleFunction countAt) {
        double[] counts = new double[size];
        Arrays.setAll(counts, countAt);
        return counts;
    }

    /**
     * Adds buckets whose schema is at least this sum's schema. Lowering the schema by one merges buckets 2i-1 and 2i
     * into bucket i.
     */
    void add(int sourceSchema, List<BucketSpan> spans, double[] addedCounts) throws NotAddableException {
        int[] oldIndexes = indexes;
        double[] oldCounts = counts;
        int oldSize = size;
        indexes = new int[Math.min(oldSize + addedCounts.length, BUCKETS_MAX + 1)];
        counts = new double[indexes.length];
        size = 0;
        int oldPosition = 0;
        int next = 0;
        long index = 0;
        for (BucketSpan span : spans) {
            index += span.getOffset();
            for (int i = 0; i < span.getLength() && next < addedCounts.length; i++, index++, next++) {
                if (Math.abs(index) > INDEX_MAX) {
                    throw new NotAddableException(Reason.of("native bucket %s is out of range", index));
                }
                int targetIndex = (((int) index - 1) >> (sourceSchema - schema)) + 1;
                for (; oldPosition < oldSize && oldIndexes[oldPosition] <= targetIndex; oldPosition++) {
                    appendBucket(oldIndexes[oldPosition], oldCounts[oldPosition]);
                }
                addToLastBucket(targetIndex, addedCounts[next]);
                if (size + oldSize - oldPosition > BUCKETS_MAX) {
                    throw new NotAddableException(Reason.of(
                            "it would have more than %s native buckets; use a lower resolution", BUCKETS_MAX));
                }
            }
        }
        for (; oldPosition < oldSize; oldPosition++) {
            appendBucket(oldIndexes[oldPosition], oldCounts[oldPosition]);
        }
    }

    /**
     * Subtracts buckets of the same resolution, which may leave empty buckets. Returns false if a count would become
     * negative.
     */
    boolean subtract(NativeBucketSum other) {
        for (int i = 0; i < other.size; i++) {
            int position = Arrays.binarySearch(indexes, 0, size, other.indexes[i]);
            if (position < 0 || counts[position] < other.counts[i]) {
                return false;
            }
            counts[position] -= other.counts[i];
        }
        return true;
    }

    private void addToLastBucket(int index, double count) throws NotAddableException {
        if (count != 0) {
            if (size == 0 || indexes[size - 1] != index) {
                appendBucket(index, 0);
            }
            counts[size - 1] = CheckedArithmetic.addCounts(counts[size - 1], count);
        }
    }

    private void appendBucket(int index, double count) {
        indexes[size] = index;
        counts[size++] = count;
    }

    List<BucketSpan> toSpans() {
        List<BucketSpan> spans = new ArrayList<>();
        int end = 0;
        int next = 0;
        while (next < size) {
            int first = next++;
            while (next < size && indexes[next] == indexes[next - 1] + 1) {
                next++;
            }
            spans.add(BucketSpan.newBuilder()
                    .setOffset(indexes[first] - end)
                    .setLength(next - first)
                    .build());
            end = indexes[next - 1] + 1;
        }
        return spans;
    }

    void forEach(BiConsumer<Integer, Double> action) {
        for (int i = 0; i < size; i++) {
            action.accept(indexes[i], counts[i]);
        }
    }

    void forEachCount(DoubleConsumer action) {
        Arrays.stream(counts, 0, size).forEach(action);
    }

    void forEachDelta(LongConsumer action) {
        long previousCount = 0;
        for (int i = 0; i < size; i++) {
            action.accept((long) counts[i] - previousCount);
            previousCount = (long) counts[i];
        }
    }
}
