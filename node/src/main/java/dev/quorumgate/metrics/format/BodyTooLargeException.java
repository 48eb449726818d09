package dev.quorumgate.metrics.format;

/** Thrown if a push body exceeds the size limit, before or after decompression. */
public final class BodyTooLargeException extends Exception {
    private static final long serialVersionUID = 1L;

    public BodyTooLargeException(int bytesMax) {
        super("the body is larger than the limit of " + bytesMax + " bytes", null, false, false);
    }
}
