package dev.quorumgate.metrics.sum;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.quorumgate.proto.client.Histogram;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The buckets of a histogram total that its latest push lacked. They are stored in a protobuf field of the histogram
 * that Prometheus ignores, so they always move with their series. Times are Unix nanoseconds.
 *
 * @param nativeSince the time since which no push has needed the current native bucket layout, or 0 if the latest push
 *     needed it
 * @param addedNanos the time of the latest addition to the total
 * @param classic the stale classic buckets, keyed by upper bound
 */
record StaleBuckets(long nativeSince, long addedNanos, SortedMap<Double, Classic> classic) {
    private static final int FIELD = 9091;
    private static final int HEAD_BYTES = 2 * Long.BYTES;
    private static final int BUCKET_BYTES = Long.BYTES + 2 * Double.BYTES;

    /** A stale classic bucket. Its cumulative count keeps growing even while the bucket is hidden from scrapes. */
    record Classic(long since, double count) {}

    static StaleBuckets of(Histogram total) {
        SortedMap<Double, Classic> classic = new TreeMap<>();
        List<ByteString> field = total.getUnknownFields().getField(FIELD).getLengthDelimitedList();
        if (field.isEmpty() || field.get(0).size() < HEAD_BYTES) {
            return new StaleBuckets(0, 0, classic);
        }
        ByteBuffer bytes = field.get(0).asReadOnlyByteBuffer();
        StaleBuckets unsent = new StaleBuckets(bytes.getLong(), bytes.getLong(), classic);
        while (bytes.remaining() >= BUCKET_BYTES) {
            classic.put(bytes.getDouble(), new Classic(bytes.getLong(), bytes.getDouble()));
        }
        return unsent;
    }

    static boolean areIn(Histogram total) {
        return total.getUnknownFields().hasField(FIELD);
    }

    void writeTo(Histogram.Builder total) {
        if (nativeSince == 0 && classic.isEmpty()) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + BUCKET_BYTES * classic.size())
                .putLong(nativeSince)
                .putLong(addedNanos);
        classic.forEach(
                (bound, bucket) -> bytes.putDouble(bound).putLong(bucket.since).putDouble(bucket.count));
        total.setUnknownFields(UnknownFieldSet.newBuilder()
                .addField(
                        FIELD,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(ByteString.copyFrom(bytes.array()))
                                .build())
                .build());
    }
}
