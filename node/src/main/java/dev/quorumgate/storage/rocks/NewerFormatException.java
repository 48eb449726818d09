package dev.quorumgate.storage.rocks;

import java.io.IOException;

/**
 * Thrown if the data on disk has a newer format than this version supports. The data is not corrupt, so another copy
 * would not help.
 */
public final class NewerFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    public NewerFormatException(String message) {
        super(message);
    }
}
