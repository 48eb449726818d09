package dev.quorumgate.admin.service;

import dev.quorumgate.gateway.rules.AuthenticationConfig;
import dev.quorumgate.gateway.telemetry.BackupStatus;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a node knows about its machine.
 *
 * @param fileLimit maximum number of open files; 0 if unknown
 * @param storageKind type of the file system, such as ext4 or tmpfs; empty if unknown
 * @param heapHolders the largest users of the heap, in words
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
     * A certificate of the node.
     *
     * @param use who sees it
     * @param end of its validity
     * @param missingHost the host of this member, if the certificate is not valid for it; otherwise empty
     */
    public record Certificate(String use, String file, String subject, Instant end, String missingHost) {}
}
