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
 * @param nativeStaleSince the time since which no push has needed the current native bucket layout, or 0 if the latest
 *     push needed it
 * @param lastAddedNanos the time of the latest addition to the total
 * @param classic the stale classic buckets, keyed by upper bound
 */
record StaleBuckets(long nativeStaleSince, long lastAddedNanos, SortedMap<Double, ClassicBucket> classic) {
    private static final int FIELD = 9091;
    private static final int HEAD_BYTES = 2 * Long.BYTES;
    private static final int BUCKET_BYTES = Long.BYTES + 2 * Double.BYTES;

    /** A stale classic bucket. Its cumulative count keeps growing even while the bucket is hidden from scrapes. */
    record ClassicBucket(long staleSince, double count) {}

    static StaleBuckets readFrom(Histogram total) {
        SortedMap<Double, ClassicBucket> classic = new TreeMap<>();
        List<ByteString> field = total.getUnknownFields().getField(FIELD).getLengthDelimitedList();
        if (field.isEmpty() || field.get(0).size() < HEAD_BYTES) {
            return new StaleBuckets(0, 0, classic);
        }
        ByteBuffer bytes = field.get(0).asReadOnlyByteBuffer();
        StaleBuckets stale = new StaleBuckets(bytes.getLong(), bytes.getLong(), classic);
        while (bytes.remaining() >= BUCKET_BYTES) {
            classic.put(bytes.getDouble(), new ClassicBucket(bytes.getLong(), bytes.getDouble()));
        }
        return stale;
    }

    static boolean isPresentIn(Histogram total) {
        return total.getUnknownFields().hasField(FIELD);
    }

    void writeTo(Histogram.Builder total) {
        if (nativeStaleSince == 0 && classic.isEmpty()) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + BUCKET_BYTES * classic.size())
                .putLong(nativeStaleSince)
                .putLong(lastAddedNanos);
        classic.forEach((bound, bucket) ->
                bytes.putDouble(bound).putLong(bucket.staleSince).putDouble(bucket.count));
        total.setUnknownFields(UnknownFieldSet.newBuilder()
                .addField(
                        FIELD,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(ByteString.copyFrom(bytes.array()))
                                .build())
                .build());
    }
}
