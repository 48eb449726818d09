package dev.quorumgate.admin.cli.tls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * Finds out whether a server is behind a port. A connection does not show that: the proxy of a service mesh accepts
 * every connection, and closes it if the target does not listen. So the probe sends a TLS ClientHello, to which a node
 * responds even in plaintext. A proxy passes it on, whereas it would respond to an HTTP request itself.
 */
final class ServerProbe {
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;

    private final byte[] clientHello;
    private final Duration responseTimeout;

    /**
     * Creates a probe.
     *
     * @param responseTimeout the time after which a connection that stays open counts as a server, which may be frozen
     */
    ServerProbe(Duration responseTimeout) throws IOException, GeneralSecurityException {
        SSLEngine tls = SSLContext.getDefault().createSSLEngine();
        tls.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(tls.getSession().getPacketBufferSize());
        tls.wrap(ByteBuffer.allocate(0), hello);
        this.clientHello = Arrays.copyOf(hello.array(), hello.position());
        this.responseTimeout = responseTimeout;
    }

    boolean hasServer(String host, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MILLIS);
            socket.setSoTimeout((int) responseTimeout.toMillis());
            socket.getOutputStream().write(clientHello);
            try {
                return socket.getInputStream().read() >= 0;
            } catch (SocketTimeoutException e) {
                return true;
            }
        } catch (IOException e) {
            return false;
        }
    }
}
