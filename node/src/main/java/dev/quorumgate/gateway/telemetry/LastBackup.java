package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.BackupSource;
import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.directory.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the time of the last backup that this node has completely sent or written. The time is persisted in the data
 * directory. It is not replicated, because a node can be backed up without a quorum; alerts use the newest time across
 * all nodes. Thread-safe.
 */
public final class LastBackup {
    private static final Logger logger = LoggerFactory.getLogger(LastBackup.class);

    private final Path file;
    private final Clock clock;
    private volatile Optional<Instant> time;

    /**
     * Loads the last backup time from the data directory. A corrupt file is only logged, because the node can run
     * without it.
     */
    public LastBackup(Path dataDirectory, Clock clock) {
        this.file = DataLayout.lastBackupFile(dataDirectory);
        this.clock = clock;
        this.time = readTime(file);
    }

    /**
     * Wraps a backup source so that each successful backup is recorded. Records the start time, because later pushes
     * may be missing from the backup.
     */
    public BackupSource withTimeRecording(BackupSource source) {
        return (out, allowStale) -> {
            Instant startedAt = clock.instant();
            long groupCount = source.writeTo(out, allowStale);
            out.flush();
            record(startedAt);
            return groupCount;
        };
    }

    Optional<Instant> time() {
        return time;
    }

    /**
     * Records the start time of a successful backup. Write errors are only logged, because a node with a full disk must
     * still serve backups.
     */
    public synchronized void record(Instant startedAt) {
        time = Optional.of(startedAt);
        try {
            DurableFile.replace(file, (startedAt + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            logger.warn("cannot write the time of the backup to '{}': {}", file, FileFailure.describe(e));
        }
    }

    private static Optional<Instant> readTime(Path file) {
        try {
            return Optional.of(Instant.parse(Files.readString(file).strip()));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | DateTimeParseException e) {
            logger.warn("cannot read the time of the last backup from '{}'; the next backup replaces the file", file);
            return Optional.empty();
        }
    }
}
