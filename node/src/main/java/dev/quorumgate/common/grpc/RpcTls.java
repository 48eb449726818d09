package dev.quorumgate.common.grpc;

import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.common.tls.PeerTrustManager;

/**
 * The TLS configuration of the admin port. Members and operators may use different authorities; the port shows the
 * certificate that operators expect.
 *
 * @param members what this node shows to other nodes, and which authorities it trusts for members
 * @param operators what the admin port shows, and which authorities it trusts for operators
 */
public record RpcTls(MutualTls members, MutualTls operators) {
    /** For the server side: accepts members and operators. */
    PeerTrustManager anybody() {
        return operators.trust().or(members.trust()).withOperators();
    }
}
