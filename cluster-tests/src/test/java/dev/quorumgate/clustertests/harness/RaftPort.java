package dev.quorumgate.clustertests.harness;

import dev.quorumgate.common.tls.MutualTls;
import java.io.IOException;
import java.net.SocketException;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/** Connects to a node's Raft port directly. A real node with a bad certificate would fail at the admin port first. */
public final class RaftPort {
    private static final int TIMEOUT_MILLIS = 60_000;

    private RaftPort() {}

    /**
     * Returns whether the node completes a TLS handshake with the client, and starts HTTP/2. The handshake alone shows
     * nothing, because a TLS 1.3 client finishes before the server checks its certificate.
     */
    public static boolean accepts(ClusterNode node, MutualTls client) throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {client.keyManager()}, new TrustManager[] {client.trustManager()}, null);
        NodeAddress address = node.address();
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(address.host(), address.raftPort());
        try (socket) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return socket.getInputStream().read() >= 0;
        } catch (SSLException | SocketException rejected) {
            return false;
        }
    }
}
