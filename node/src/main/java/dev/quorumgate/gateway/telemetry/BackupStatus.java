package dev.quorumgate.gateway.telemetry;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The status of a node's scheduled backups.
 *
 * @param newestFile the newest backup file, or empty if there is none
 * @param problem why the node currently cannot take backups, or empty if it can
 */
public record BackupStatus(Path directory, Duration interval, Optional<Path> newestFile, Optional<String> problem) {}
