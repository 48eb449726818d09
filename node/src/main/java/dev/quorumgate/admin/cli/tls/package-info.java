/**
 * The CLI commands that create and renew the CA, node and operator certificates.
 *
 * <p>The {@code tls} commands create ECDSA P-256 keys. The files are the only state, so a renewal reads the role and
 * names from the old certificate.
 */
@NullMarked
package dev.quorumgate.admin.cli.tls;

import org.jspecify.annotations.NullMarked;
