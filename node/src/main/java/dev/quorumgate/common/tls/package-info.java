/**
 * Loads TLS certificates, private keys and trusted CAs from PEM files that may change while the node runs. Start at
 * {@link dev.quorumgate.common.tls.ReloadingTls}.
 *
 * <p>The Raft port (9191) and the admin port (9192) use either mutual TLS or plaintext.
 * {@code docs/reference/certificates.md} describes the setup. For the HTTP port, see the {@code http.webconfig}
 * package.
 *
 * <p>Both ports use BoringSSL if {@code ReloadingTls} allows it, and otherwise the JDK's engine.
 *
 * <h2>Authorization</h2>
 *
 * <ul>
 *   <li>Port 9191 requires a client certificate.
 *   <li>On port 9192, an invalid certificate fails the handshake, but a missing certificate fails each RPC with
 *       UNAUTHENTICATED. This gives the CLI a message to print, whereas a TLS 1.3 client notices an aborted handshake
 *       late or never.
 *   <li>{@code PeerTrustManager} distinguishes members from operators, and {@code ServiceAuthorizer} authorizes each
 *       connection.
 * </ul>
 *
 * <h2>Startup checks</h2>
 *
 * <p>A node does not start with a certificate that its peers would reject, because it would look alive but reach no
 * member. The certificate must be unexpired, match its key, be signed by a CA in the node's CA file, and allow both
 * client and server use. An address mismatch is only a warning, because peers may use another name.
 */
@NullMarked
package dev.quorumgate.common.tls;

import org.jspecify.annotations.NullMarked;
