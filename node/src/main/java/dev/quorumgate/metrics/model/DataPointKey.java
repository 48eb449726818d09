package dev.quorumgate.metrics.model;

/**
 * The series and the times of an exported point. Times are Unix nanoseconds by the clock of the sender.
 *
 * @param series a hash of the scope, the metric and the attributes
 * @param startNanos 0 if it was not sent
 */
public record DataPointKey(long series, long startNanos, long timeNanos) {}
