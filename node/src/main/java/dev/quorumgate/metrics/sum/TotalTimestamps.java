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
    public static Metric.Builder mapTimestamps(Metric total, LongUnaryOperator mapper) {
        Metric.Builder updated = total.toBuilder();
        if (total.getCounter().hasCreatedTimestamp()) {
            mapTimestamp(updated.getCounterBuilder().getCreatedTimestampBuilder(), mapper);
        }
        if (total.getSummary().hasCreatedTimestamp()) {
            mapTimestamp(updated.getSummaryBuilder().getCreatedTimestampBuilder(), mapper);
        }
        if (total.getHistogram().hasCreatedTimestamp()) {
            mapTimestamp(updated.getHistogramBuilder().getCreatedTimestampBuilder(), mapper);
        }
        if (StaleBuckets.isPresentIn(total.getHistogram())) {
            StaleBuckets stale = StaleBuckets.readFrom(total.getHistogram());
            stale.classic()
                    .replaceAll((bound, bucket) ->
                            new StaleBuckets.ClassicBucket(mapper.applyAsLong(bucket.staleSince()), bucket.count()));
            new StaleBuckets(
                            mapper.applyAsLong(stale.nativeStaleSince()),
                            mapper.applyAsLong(stale.lastAddedNanos()),
                            stale.classic())
                    .writeTo(updated.getHistogramBuilder());
        }
        return updated;
    }

    private static void mapTimestamp(Timestamp.Builder time, LongUnaryOperator mapper) {
        long nanos = TimeUnit.SECONDS.toNanos(time.getSeconds()) + time.getNanos();
        if (mapper.applyAsLong(nanos) != nanos) {
            Instant updated = Instant.EPOCH.plusNanos(mapper.applyAsLong(nanos));
            time.setSeconds(updated.getEpochSecond()).setNanos(updated.getNano());
        }
    }
}
