package dev.quorumgate.admin.service;

import dev.quorumgate.gateway.rules.AuthenticationConfig;
import dev.quorumgate.gateway.telemetry.BackupStatus;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Diagnostic information about a node's host, JVM and configuration.
 *
 * @param fileLimit the maximum number of open files, or 0 if unknown
 * @param fileSystemType the file system type, such as ext4 or tmpfs, or empty if unknown
 * @param heapConsumers a human-readable description of the largest heap consumers
 */
public record HostDiagnostics(
        long fileLimit,
        long filesOpen,
        JavaRuntime java,
        Path storagePath,
        String fileSystemType,
        List<Certificate> certificates,
        AuthenticationConfig authConfig,
        List<String> flagWarnings,
        String heapConsumers,
        Optional<BackupStatus> backups) {
    public HostDiagnostics {
        certificates = List.copyOf(certificates);
    }

    /**
     * A TLS certificate that the node uses.
     *
     * @param audience the parties to which the node presents the certificate, such as "clients"
     * @param notAfter the certificate's expiry time
     * @param missingHost this member's host if the certificate is not valid for that host, otherwise empty
     */
    public record Certificate(String audience, String file, String subject, Instant notAfter, String missingHost) {}
}
