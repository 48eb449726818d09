package dev.quorumgate.metrics.model;

/**
 * The place of a point among all that were ever exported. Times are Unix nanoseconds by the clock of the sender.
 *
 * @param sender a hash of the resource and of {@code startNanos}; the streams of a sender are remembered and forgotten together
 * @param id a hash that is the same for the points of one series from one process
 * @param startNanos the start of the stream, or a little earlier
 * @param timeNanos the time of the point
 */
public record PointStream(long sender, long id, long startNanos, long timeNanos) {}
