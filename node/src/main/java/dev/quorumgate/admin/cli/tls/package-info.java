/** The commands that create and renew an authority and the certificates of nodes and operators. */
@NullMarked
package dev.quorumgate.admin.cli.tls;

import org.jspecify.annotations.NullMarked;
