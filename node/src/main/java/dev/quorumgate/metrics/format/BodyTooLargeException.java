package dev.quorumgate.metrics.format;

/** The body of a push is larger than allowed, before or after decompression. */
public final class BodyTooLargeException extends Exception {
    private static final long serialVersionUID = 1L;

    public BodyTooLargeException(int bytesMax) {
        super("the body is larger than the limit of " + bytesMax + " bytes", null, false, false);
    }
}
