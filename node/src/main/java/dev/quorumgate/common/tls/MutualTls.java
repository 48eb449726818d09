package dev.quorumgate.common.tls;

import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * The TLS configuration of one side of a connection.
 *
 * @param keys its certificate
 * @param trust which certificates it accepts
 */
public record MutualTls(X509ExtendedKeyManager keys, PeerTrustManager trust) {
    /**
     * For a short-lived client.
     *
     * @param caCerts PEM file
     * @param certificate with its key; without it, the client shows no certificate
     * @throws IOException if a file is unusable
     */
    public static MutualTls ofClient(Path caCerts, Optional<Pair> certificate) throws IOException {
        X509ExtendedKeyManager keys = new AdvancedTlsX509KeyManager();
        if (certificate.isPresent()) {
            Pair files = certificate.get();
            keys = PemFiles.credentials(files.certificate(), files.key()).keyManager();
        }
        PeerTrustManager.CaFile file = PeerTrustManager.CaFile.read(caCerts);
        return new MutualTls(keys, PeerTrustManager.in(() -> file));
    }

    /** PEM files of a certificate and its key. */
    public record Pair(Path certificate, Path key) {}
}
