package dev.quorumgate.metrics.parse.otlp;

/** A point cannot be stored. The message continues a sentence that begins with its metric. */
final class InvalidPointException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidPointException(String reason) {
        super(reason, null, false, false);
    }
}
