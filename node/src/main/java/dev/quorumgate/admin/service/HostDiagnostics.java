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
 * @param storageKind the file system type, such as ext4 or tmpfs, or empty if unknown
 * @param heapHolders a human-readable description of the largest heap consumers
 */
public record HostDiagnostics(
        long fileLimit,
        long filesOpen,
        JavaRuntime java,
        Path storage,
        String storageKind,
        List<Certificate> certificates,
        AuthenticationConfig logins,
        List<String> flagWarnings,
        String heapHolders,
        Optional<BackupStatus> backups) {
    public HostDiagnostics {
        certificates = List.copyOf(certificates);
    }

    /**
     * A TLS certificate that the node uses.
     *
     * @param use the parties to which the node presents the certificate, such as "clients"
     * @param end the certificate's expiry time
     * @param missingHost this member's host if the certificate is not valid for that host, otherwise empty
     */
    public record Certificate(String use, String file, String subject, Instant end, String missingHost) {}
}
