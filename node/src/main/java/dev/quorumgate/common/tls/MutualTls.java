package dev.quorumgate.common.tls;

import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * The TLS configuration of one side of a connection.
 *
 * @param keyManager supplies the local certificate and private key
 * @param trustManager decides which peer certificates are accepted
 * @param allowsNativeEngine true if BoringSSL can handle every certificate that this side may present or receive
 */
public record MutualTls(X509ExtendedKeyManager keyManager, PeerTrustManager trustManager, boolean allowsNativeEngine) {
    /**
     * Loads the configuration for a short-lived client, which never reloads its files.
     *
     * @param caCerts the PEM file with the trusted CAs
     * @param certificate the client's certificate and key files, or empty to present no certificate
     * @throws IOException if a file is unusable
     */
    public static MutualTls loadForClient(Path caCerts, Optional<KeyPairFiles> certificate) throws IOException {
        X509ExtendedKeyManager keyManager = new AdvancedTlsX509KeyManager();
        if (certificate.isPresent()) {
            KeyPairFiles files = certificate.get();
            keyManager =
                    PemFiles.readCredentials(files.certificate(), files.key()).newKeyManager();
        }
        PeerTrustManager.CaFile file = PeerTrustManager.CaFile.read(caCerts, AllowedNames.ANY);
        return new MutualTls(keyManager, PeerTrustManager.fromCaFile(() -> file), /* allowsNativeEngine= */ false);
    }

    /** The paths of the PEM files that contain a certificate and its private key. */
    public record KeyPairFiles(Path certificate, Path key) {}
}
