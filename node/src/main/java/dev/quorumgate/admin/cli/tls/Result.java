package dev.quorumgate.admin.cli.tls;

/** What a command has done with a certificate, or has found. */
enum Result {
    CREATED,
    RENEWED,
    UNCHANGED,
    VALID,
    EXPIRING,
    EXPIRED
}
