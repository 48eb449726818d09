package dev.quorumgate.gateway.telemetry;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The state of the scheduled backups of a node.
 *
 * @param newest the file of its newest backup; empty if there is none
 * @param problem why it takes no backups at present
 */
public record BackupStatus(Path directory, Duration interval, Optional<Path> newest, Optional<String> problem) {}
