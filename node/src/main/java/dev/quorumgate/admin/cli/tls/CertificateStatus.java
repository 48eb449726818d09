package dev.quorumgate.admin.cli.tls;

/**
 * The status that a {@code tls} command prints for a certificate: either the action taken or the certificate's
 * validity.
 */
enum CertificateStatus {
    CREATED,
    RENEWED,
    UNCHANGED,
    VALID,
    EXPIRING,
    EXPIRED
}
