package dev.quorumgate.admin.cli.tls;

/** What a command has done with a certificate, or has found. */
enum CertificateStatus {
    CREATED,
    RENEWED,
    UNCHANGED,
    VALID,
    EXPIRING,
    EXPIRED
}
