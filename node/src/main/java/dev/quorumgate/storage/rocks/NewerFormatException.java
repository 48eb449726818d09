package dev.quorumgate.storage.rocks;

import java.io.IOException;

/** A newer version has written the data on disk. The data is not damaged, and another copy would not help. */
public final class NewerFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    public NewerFormatException(String message) {
        super(message);
    }
}
