package dev.quorumgate.common.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts certificates that are signed by an authority in a file, as the file is now, and says in words why it rejects one.
 * Thread-safe.
 *
 * <p>The other side must be a node, unless {@link #withOperators} is used. The certificate of a node is valid for a server,
 * because no node starts with another one.
 *
 * <p>The AdvancedTlsX509TrustManager of gRPC cannot replace it. That class refuses to check a certificate outside of a
 * handshake, as is necessary for files that were just read and for resumed sessions.
 */
public final class PeerTrustManager extends TrustManagerAdapter {
    private final List<Supplier<CaFile>> files;
    private final boolean acceptsOperators;

    /** The content of a file at the time of reading. */
    record CaFile(Path path, X509ExtendedTrustManager manager) {
        /** @throws IOException if the file cannot be read, or has no certificate in it */
        static CaFile read(Path path) throws IOException {
            List<X509Certificate> caCerts = PemFiles.certificates(path);
            try {
                return new CaFile(path, CaCertificates.trustManager(caCerts));
            } catch (GeneralSecurityException e) {
                throw new IOException("file '" + path + "' is unusable: " + e.getMessage(), e);
            }
        }
    }

    private PeerTrustManager(List<Supplier<CaFile>> files, boolean acceptsOperators) {
        this.files = files;
        this.acceptsOperators = acceptsOperators;
    }

    static PeerTrustManager in(Supplier<CaFile> file) {
        return new PeerTrustManager(List.of(file), false);
    }

    /** Also accepts clients whose certificates are only for clients. */
    public PeerTrustManager withOperators() {
        return new PeerTrustManager(files, true);
    }

    /** Also trusts the authorities of the other. If both reject a certificate, the reason is that of this one. */
    public PeerTrustManager or(PeerTrustManager other) {
        return new PeerTrustManager(
                Stream.concat(files.stream(), other.files.stream()).distinct().toList(), acceptsOperators);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return files.stream()
                .flatMap(file -> Stream.of(file.get().manager().getAcceptedIssuers()))
                .distinct()
                .toArray(X509Certificate[]::new);
    }

    @Override
    void check(X509Certificate[] chain, String host, Check check) throws CertificateException {
        List<CertificateException> refusals = new ArrayList<>();
        for (Supplier<CaFile> each : files) {
            CaFile file = each.get();
            try {
                check.by(file.manager());
                if (!acceptsOperators) {
                    file.manager().checkServerTrusted(chain, "UNKNOWN");
                }
                chain[0].checkValidity(); // the JDK does not look at the dates of what is itself an authority
                return;
            } catch (CertificateException e) {
                refusals.add(new CertificateException(CertificateErrors.refusal(chain, e, host, file.path()), e));
            }
        }
        throw refusals.get(0);
    }
}
