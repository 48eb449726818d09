package dev.quorumgate.common.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A trust manager that accepts certificates signed by a CA in a reloadable CA file, and gives a human-readable reason
 * for each rejection. Thread-safe.
 *
 * <p>The peer must be a node, unless {@link #withOperatorsAllowed} is used. A node is recognized by a certificate that
 * is valid for a server, because no node starts without one.
 *
 * <p>gRPC's {@code AdvancedTlsX509TrustManager} is no substitute: it cannot check a certificate outside a handshake,
 * which is necessary for newly loaded files and for resumed sessions.
 */
public final class PeerTrustManager extends TrustManagerAdapter {
    private final List<Supplier<CaFile>> files;
    private final boolean acceptsOperators;

    /** A CA file, with a trust manager for the CAs that it contained when it was read. */
    record CaFile(Path path, X509ExtendedTrustManager manager, AllowedNames names) {
        /**
         * Loads the CAs from a PEM file.
         *
         * @throws IOException if the file cannot be read, or contains no certificate
         */
        static CaFile read(Path path, AllowedNames names) throws IOException {
            List<X509Certificate> caCerts = PemFiles.readCertificates(path);
            try {
                return new CaFile(path, CaCertificates.newTrustManager(caCerts), names);
            } catch (GeneralSecurityException e) {
                throw new IOException("file '" + path + "' is unusable: " + e.getMessage(), e);
            }
        }
    }

    private PeerTrustManager(List<Supplier<CaFile>> files, boolean acceptsOperators) {
        this.files = files;
        this.acceptsOperators = acceptsOperators;
    }

    static PeerTrustManager fromCaFile(Supplier<CaFile> file) {
        return new PeerTrustManager(List.of(file), false);
    }

    /** Returns a copy that also accepts operators, whose certificates allow only client authentication. */
    public PeerTrustManager withOperatorsAllowed() {
        return new PeerTrustManager(files, true);
    }

    /**
     * Returns a copy that also trusts the CAs of {@code other}. If both reject a certificate, this manager's reason is
     * reported.
     */
    public PeerTrustManager withCasFrom(PeerTrustManager other) {
        return new PeerTrustManager(
                Stream.concat(files.stream(), other.files.stream()).distinct().toList(), acceptsOperators);
    }

    /**
     * Returns whether the session has a client certificate that is trusted now. A resumed TLS 1.2 session may be a day
     * old, and its handshake checks no certificate.
     */
    public boolean trustsClientOf(SSLSession session) {
        try {
            Certificate[] chain = session.getPeerCertificates();
            checkClientTrusted(Arrays.copyOf(chain, chain.length, X509Certificate[].class), "UNKNOWN");
            return true;
        } catch (SSLPeerUnverifiedException | CertificateException e) {
            return false;
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return files.stream()
                .flatMap(file -> Stream.of(file.get().manager().getAcceptedIssuers()))
                .distinct()
                .toArray(X509Certificate[]::new);
    }

    @Override
    void checkTrusted(X509Certificate[] chain, String host, TrustCheck check) throws CertificateException {
        List<CertificateException> rejections = new ArrayList<>();
        for (Supplier<CaFile> fileSupplier : files) {
            CaFile file = fileSupplier.get();
            try {
                check.verifyWith(file.manager());
                if (!acceptsOperators) {
                    file.manager().checkServerTrusted(chain, "UNKNOWN");
                }
                chain[0].checkValidity(); // the JDK skips this check for a certificate that is itself a trusted CA
            } catch (CertificateException e) {
                rejections.add(
                        new CertificateException(CertificateErrors.describeRejection(chain, e, host, file.path()), e));
                continue;
            }
            file.names().check(chain[0]);
            return;
        }
        throw rejections.get(0);
    }
}
