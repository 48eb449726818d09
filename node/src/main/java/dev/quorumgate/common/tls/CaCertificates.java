package dev.quorumgate.common.tls;

import com.google.common.base.Suppliers;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Builds JDK trust managers and TLS contexts from CA certificates. */
public final class CaCertificates {
    /** The CAs in the system trust store, or an empty list if the store cannot be read. */
    static final Supplier<List<X509Certificate>> SYSTEM_CAS = Suppliers.memoize(CaCertificates::loadSystemCas);

    private CaCertificates() {}

    /** Returns a client TLS context that trusts server certificates signed by the given CAs. */
    public static SSLContext newClientContext(List<X509Certificate> caCerts) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {newTrustManager(caCerts)}, null);
        return context;
    }

    private static List<X509Certificate> loadSystemCas() {
        try {
            return List.of(newTrustManager(List.of()).getAcceptedIssuers());
        } catch (GeneralSecurityException e) {
            return List.of();
        }
    }

    /** Returns a trust manager for the given CAs, or for the system's CAs if the list is empty. */
    static X509ExtendedTrustManager newTrustManager(List<X509Certificate> caCerts) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new GeneralSecurityException("cannot create an empty key store", e);
        }
        for (X509Certificate ca : caCerts) {
            store.setCertificateEntry("authority-" + store.size(), ca);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(caCerts.isEmpty() ? null : store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }
}
