package dev.quorumgate.metrics.sum;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.quorumgate.proto.client.Histogram;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The buckets of a total that its latest sender lacks. They are stored in a field of the histogram that Prometheus ignores, so they go wherever
 * their series goes. Times are Unix nanoseconds.
 *
 * @param nativeSince since when no sender has needed the native buckets as they are; 0 if the latest one has
 * @param addedNanos the time of the latest addition
 * @param classic by their bounds
 */
record StaleBuckets(long nativeSince, long addedNanos, SortedMap<Double, Classic> classic) {
    private static final int FIELD = 9091;
    private static final int HEAD_BYTES = 2 * Long.BYTES;
    private static final int BUCKET_BYTES = Long.BYTES + 2 * Double.BYTES;

    /** A cumulative count, which goes on while scrapes do not show its bucket. */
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
