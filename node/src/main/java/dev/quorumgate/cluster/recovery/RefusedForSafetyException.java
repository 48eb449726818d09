package dev.quorumgate.cluster.recovery;

import java.io.IOException;

/**
 * Thrown when an operation is rejected because it could destroy data. Nothing has been changed, and the message tells
 * the operator what to do.
 */
public final class RefusedForSafetyException extends IOException {
    private static final long serialVersionUID = 1L;

    public RefusedForSafetyException(String message) {
        super(message);
    }
}
