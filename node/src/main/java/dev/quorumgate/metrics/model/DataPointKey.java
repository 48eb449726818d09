package dev.quorumgate.metrics.model;

/**
 * Identifies an OTLP data point by its series and timestamps. Timestamps are Unix nanoseconds from the sender's clock.
 *
 * @param seriesHash a hash of the instrumentation scope, the metric and the attributes
 * @param startNanos the point's start time, or 0 if the sender omitted it
 */
public record DataPointKey(long seriesHash, long startNanos, long timeNanos) {}
