/** The CLI commands that create and renew the CA, node and operator certificates. */
@NullMarked
package dev.quorumgate.admin.cli.tls;

import org.jspecify.annotations.NullMarked;
