package dev.quorumgate.metrics.parse.otlp;

/**
 * Thrown if an OTLP data point cannot be stored. The message completes a sentence whose subject is the metric, such as
 * "has explicitBounds that do not increase". It is public, and must quote no attribute or value.
 */
final class InvalidPointException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidPointException(String reason) {
        super(reason, null, false, false);
    }
}
