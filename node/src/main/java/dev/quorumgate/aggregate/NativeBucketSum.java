package dev.quorumgate.aggregate;

import dev.quorumgate.proto.client.BucketSpan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Adds the native buckets of one sign. */
final class NativeBucketSum {
    /** Beyond the bucket of any double at the highest resolution. */
    private static final int INDEX_MAX = 1 << 19;

    /** Each push to a series decodes all its buckets. */
    private static final int BUCKETS_MAX = 10_000;

    private final int schema;
    private final SortedMap<Integer, Double> counts = new TreeMap<>();

    NativeBucketSum(int schema) {
        this.schema = schema;
    }

    static List<Double> countsOf(List<Long> deltas) {
        List<Double> counts = new ArrayList<>(deltas.size());
        long count = 0;
        for (long delta : deltas) {
            count += delta;
            counts.add((double) count);
        }
        return counts;
    }

    /** Adds buckets with at least the resolution of this sum. Each step down joins the buckets 2i-1 and 2i into bucket i. */
    void add(int theirSchema, List<BucketSpan> spans, List<Double> more) throws NotAddableException {
        Iterator<Double> next = more.iterator();
        long index = 0;
        for (BucketSpan span : spans) {
            index += span.getOffset();
            for (int i = 0; i < span.getLength() && next.hasNext(); i++, index++) {
                if (Math.abs(index) > INDEX_MAX) {
                    throw new NotAddableException("native bucket " + index + " is out of range");
                }
                add((((int) index - 1) >> (theirSchema - schema)) + 1, next.next());
            }
        }
    }

    private void add(int index, double count) throws NotAddableException {
        if (count != 0) {
            counts.put(index, Amounts.addCounts(counts.getOrDefault(index, 0.0), count));
        }
        if (counts.size() > BUCKETS_MAX) {
            throw new NotAddableException(
                    "it would have more than " + BUCKETS_MAX + " native buckets; use a lower resolution");
        }
    }

    List<BucketSpan> spans() {
        List<BucketSpan.Builder> spans = new ArrayList<>();
        int end = 0;
        for (int index : counts.keySet()) {
            if (spans.isEmpty() || index != end) {
                spans.add(BucketSpan.newBuilder().setOffset(index - end));
            }
            BucketSpan.Builder last = spans.get(spans.size() - 1);
            last.setLength(last.getLength() + 1);
            end = index + 1;
        }
        return spans.stream().map(BucketSpan.Builder::build).toList();
    }

    Collection<Double> counts() {
        return counts.values();
    }

    List<Long> deltas() {
        List<Long> deltas = new ArrayList<>(counts.size());
        long before = 0;
        for (double count : counts.values()) {
            deltas.add((long) count - before);
            before = (long) count;
        }
        return deltas;
    }
}
