package dev.quorumgate.metrics.model;

/**
 * The ids under which a cumulative point is remembered. Times are Unix nanoseconds by the clock of the sender.
 *
 * @param sender a hash of the resource and of {@code startNanos}; the streams of a sender are remembered and forgotten together
 * @param id a hash that is the same for the points of one series from one process
 * @param startNanos the start of the stream, or a little earlier
 * @param timeNanos the time of the point
 */
public record StreamIds(long sender, long id, long startNanos, long timeNanos) {
    /** The streams of a named process that start within about a second have one sender, which saves memory. */
    private static final int SAME_START_BITS = 30;

    /** Returns the stream of a point, for the hash of all attributes of its resource. */
    public static StreamIds of(long resource, boolean isNamed, DataPointKey place) {
        long exact = place.startNanos();
        long start = Math.max(1, isNamed ? exact >> SAME_START_BITS << SAME_START_BITS : exact);
        return new StreamIds(Hash64.mix(resource, start), Hash64.mix(place.series(), exact), start, place.timeNanos());
    }
}
