package dev.quorumgate.metrics.model;

/**
 * The IDs under which the last value of a cumulative OTLP stream is tracked. A stream is one series of one process with
 * one start time. Timestamps are Unix nanoseconds from the sender's clock.
 *
 * @param sender a hash of the resource and {@code startNanos}; all streams of a sender are stored and evicted together
 * @param id a hash that is equal for all points of the stream
 * @param startNanos the stream's start time, possibly rounded down
 * @param timeNanos the data point's timestamp
 */
public record StreamIds(long sender, long id, long startNanos, long timeNanos) {
    /**
     * The number of low bits cleared from start times if the process has an instance ID or is otherwise uniquely
     * identified. Streams that start within about a second then share one sender, which saves memory.
     */
    private static final int SAME_START_BITS = 30;

    /**
     * Computes the stream IDs for a data point.
     *
     * @param resourceHash the hash of all resource attributes
     * @param isNamed true if the process has an instance ID or is otherwise uniquely identified
     */
    public static StreamIds of(long resourceHash, boolean isNamed, DataPointKey pointKey) {
        long exactStart = pointKey.startNanos();
        long start = Math.max(1, isNamed ? exactStart >> SAME_START_BITS << SAME_START_BITS : exactStart);
        return new StreamIds(
                Hash64.mix(resourceHash, start),
                Hash64.mix(pointKey.seriesHash(), exactStart),
                start,
                pointKey.timeNanos());
    }
}
