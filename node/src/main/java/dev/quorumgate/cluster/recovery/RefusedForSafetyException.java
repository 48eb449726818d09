package dev.quorumgate.cluster.recovery;

import java.io.IOException;

/** An operation was refused because it could destroy data. Nothing has changed. The message has advice. */
public final class RefusedForSafetyException extends IOException {
    private static final long serialVersionUID = 1L;

    public RefusedForSafetyException(String message) {
        super(message);
    }
}
