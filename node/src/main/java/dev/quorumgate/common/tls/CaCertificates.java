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

/** Certificate authorities for the TLS implementation of the JDK. */
public final class CaCertificates {
    /** Empty if the system's trust store cannot be read. */
    static final Supplier<List<X509Certificate>> OF_SYSTEM = Suppliers.memoize(CaCertificates::ofSystem);

    private CaCertificates() {}

    /** Trust of a client in servers whose certificates are signed by these authorities. */
    public static SSLContext clientContext(List<X509Certificate> caCerts) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {trustManager(caCerts)}, null);
        return context;
    }

    private static List<X509Certificate> ofSystem() {
        try {
            return List.of(trustManager(List.of()).getAcceptedIssuers());
        } catch (GeneralSecurityException e) {
            return List.of();
        }
    }

    /** @param caCerts those of the system when empty */
    static X509ExtendedTrustManager trustManager(List<X509Certificate> caCerts) throws GeneralSecurityException {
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
