package dev.quorumgate.common.tls;

import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * The TLS configuration of one side of a connection.
 *
 * @param keys supplies the local certificate and private key
 * @param trust decides which peer certificates are accepted
 */
public record MutualTls(X509ExtendedKeyManager keys, PeerTrustManager trust) {
    /**
     * Loads the configuration for a short-lived client, which never reloads its files.
     *
     * @param caCerts the PEM file with the trusted CAs
     * @param certificate the client's certificate and key files, or empty to present no certificate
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

    /** The paths of the PEM files that contain a certificate and its private key. */
    public record Pair(Path certificate, Path key) {}
}
