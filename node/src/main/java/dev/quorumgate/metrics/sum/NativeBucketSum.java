package dev.quorumgate.metrics.sum;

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
    static NativeBucketSum ofNegative(Histogram histogram, int schema) throws NotAddableException {
        NativeBucketSum sum = new NativeBucketSum(schema);
        sum.addNegative(histogram);
        return sum;
    }

    static NativeBucketSum ofPositive(Histogram histogram, int schema) throws NotAddableException {
        NativeBucketSum sum = new NativeBucketSum(schema);
        sum.addPositive(histogram);
        return sum;
    }

    static NativeBucketSum of(int schema, SortedMap<Integer, Double> byIndex) {
        NativeBucketSum sum = new NativeBucketSum(schema);
        sum.indexes = new int[byIndex.size()];
        sum.counts = new double[byIndex.size()];
        byIndex.forEach(sum::append);
        return sum;
    }

    void addNegative(Histogram part) throws NotAddableException {
        add(
                part.getSchema(),
                part.getNegativeSpanList(),
                HistogramSum.hasFractionalCounts(part)
                        ? ofCounts(part.getNegativeCountCount(), part::getNegativeCount)
                        : ofDeltas(part.getNegativeDeltaCount(), part::getNegativeDelta));
    }

    void addPositive(Histogram part) throws NotAddableException {
        add(
                part.getSchema(),
                part.getPositiveSpanList(),
                HistogramSum.hasFractionalCounts(part)
                        ? ofCounts(part.getPositiveCountCount(), part::getPositiveCount)
                        : ofDeltas(part.getPositiveDeltaCount(), part::getPositiveDelta));
    }

    private static double[] ofDeltas(int size, IntToLongFunction deltas) {
        double[] counts = new double[size];
        long count = 0;
        for (int i = 0; i < size; i++) {
            count += deltas.applyAsLong(i);
            counts[i] = (double) count;
        }
        return counts;
    }

    private static double[] ofCounts(int size, IntToDoubleFunction each) {
        double[] counts = new double[size];
        Arrays.setAll(counts, each);
        return counts;
    }

    /**
     * Adds buckets whose schema is at least this sum's schema. Lowering the schema by one merges buckets 2i-1 and 2i
     * into bucket i.
     */
    void add(int theirSchema, List<BucketSpan> spans, double[] more) throws NotAddableException {
        int[] oldIndexes = indexes;
        double[] oldCounts = counts;
        int oldSize = size;
        indexes = new int[Math.min(oldSize + more.length, BUCKETS_MAX + 1)];
        counts = new double[indexes.length];
        size = 0;
        int old = 0;
        int next = 0;
        long index = 0;
        for (BucketSpan span : spans) {
            index += span.getOffset();
            for (int i = 0; i < span.getLength() && next < more.length; i++, index++, next++) {
                if (Math.abs(index) > INDEX_MAX) {
                    throw new NotAddableException("native bucket " + index + " is out of range");
                }
                int own = (((int) index - 1) >> (theirSchema - schema)) + 1;
                for (; old < oldSize && oldIndexes[old] <= own; old++) {
                    append(oldIndexes[old], oldCounts[old]);
                }
                addLast(own, more[next]);
                if (size + oldSize - old > BUCKETS_MAX) {
                    throw new NotAddableException(
                            "it would have more than " + BUCKETS_MAX + " native buckets; use a lower resolution");
                }
            }
        }
        for (; old < oldSize; old++) {
            append(oldIndexes[old], oldCounts[old]);
        }
    }

    /**
     * Subtracts buckets of the same resolution, which may leave empty buckets. Returns false if a count would become
     * negative.
     */
    boolean subtract(NativeBucketSum less) {
        for (int i = 0; i < less.size; i++) {
            int own = Arrays.binarySearch(indexes, 0, size, less.indexes[i]);
            if (own < 0 || counts[own] < less.counts[i]) {
                return false;
            }
            counts[own] -= less.counts[i];
        }
        return true;
    }

    private void addLast(int index, double count) throws NotAddableException {
        if (count != 0) {
            if (size == 0 || indexes[size - 1] != index) {
                append(index, 0);
            }
            counts[size - 1] = CheckedArithmetic.addCounts(counts[size - 1], count);
        }
    }

    private void append(int index, double count) {
        indexes[size] = index;
        counts[size++] = count;
    }

    List<BucketSpan> spans() {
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
        long before = 0;
        for (int i = 0; i < size; i++) {
            action.accept((long) counts[i] - before);
            before = (long) counts[i];
        }
    }
}
