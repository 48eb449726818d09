package dev.quorumgate.storage.backup;

import java.io.IOException;

/**
 * Thrown if a backup file is corrupt, has a newer format, or is not a backup at all. The message gives the offset of
 * any corruption, and a remedy.
 */
public final class CorruptBackupException extends IOException {
    private static final long serialVersionUID = 1L;

    public CorruptBackupException(String message) {
        super(message);
    }
}
