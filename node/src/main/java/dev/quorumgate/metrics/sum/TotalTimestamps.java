package dev.quorumgate.metrics.sum;

import com.google.protobuf.Timestamp;
import dev.quorumgate.proto.client.Metric;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;

/**
 * Rewrites the cluster-assigned timestamps in a total: its creation time, and the times in its {@link StaleBuckets}.
 */
public final class TotalTimestamps {
    private TotalTimestamps() {}

    /** Returns a copy of a total with a function applied to each timestamp, in Unix nanoseconds. */
    public static Metric.Builder mapped(Metric total, LongUnaryOperator map) {
        Metric.Builder next = total.toBuilder();
        if (total.getCounter().hasCreatedTimestamp()) {
            change(next.getCounterBuilder().getCreatedTimestampBuilder(), map);
        }
        if (total.getSummary().hasCreatedTimestamp()) {
            change(next.getSummaryBuilder().getCreatedTimestampBuilder(), map);
        }
        if (total.getHistogram().hasCreatedTimestamp()) {
            change(next.getHistogramBuilder().getCreatedTimestampBuilder(), map);
        }
        if (StaleBuckets.areIn(total.getHistogram())) {
            StaleBuckets old = StaleBuckets.of(total.getHistogram());
            old.classic()
                    .replaceAll((bound, bucket) ->
                            new StaleBuckets.Classic(map.applyAsLong(bucket.since()), bucket.count()));
            new StaleBuckets(map.applyAsLong(old.nativeSince()), map.applyAsLong(old.addedNanos()), old.classic())
                    .writeTo(next.getHistogramBuilder());
        }
        return next;
    }

    private static void change(Timestamp.Builder time, LongUnaryOperator map) {
        long nanos = TimeUnit.SECONDS.toNanos(time.getSeconds()) + time.getNanos();
        if (map.applyAsLong(nanos) != nanos) {
            Instant next = Instant.EPOCH.plusNanos(map.applyAsLong(nanos));
            time.setSeconds(next.getEpochSecond()).setNanos(next.getNano());
        }
    }
}
