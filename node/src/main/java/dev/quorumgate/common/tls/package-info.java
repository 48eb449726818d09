/**
 * Loads TLS certificates, private keys and trusted CAs from PEM files that may change while the node runs. Start at
 * {@link dev.quorumgate.common.tls.ReloadingTls}. {@code docs/internals/tls.md} explains the design.
 */
@NullMarked
package dev.quorumgate.common.tls;

import org.jspecify.annotations.NullMarked;
