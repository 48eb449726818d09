package dev.quorumgate.storage.backup;

import java.io.IOException;

/** A file is not an intact backup. The message has the place of the damage and advice. */
public final class DamagedBackupException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedBackupException(String message) {
        super(message);
    }
}
