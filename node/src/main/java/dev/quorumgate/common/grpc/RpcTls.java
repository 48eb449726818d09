package dev.quorumgate.common.grpc;

import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.common.tls.PeerTrustManager;

/**
 * The TLS configuration of the admin port. Members and operators may use different CAs; the port presents the
 * certificate that operators expect.
 *
 * @param members the certificate that this node presents to other nodes, and the CAs that it trusts for members
 * @param operators the certificate that the admin port presents, and the CAs that it trusts for operators
 */
public record RpcTls(MutualTls members, MutualTls operators) {
    boolean allowsNativeEngine() {
        return members.allowsNativeEngine() && operators.allowsNativeEngine();
    }

    /** Returns a trust manager that accepts both member and operator certificates. */
    PeerTrustManager combinedTrustManager() {
        return operators.trustManager().withCasFrom(members.trustManager()).withOperatorsAllowed();
    }
}
