package dev.quorumgate.common.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** A base class that routes the six check methods of {@link X509ExtendedTrustManager} to one abstract method. */
abstract class TrustManagerAdapter extends X509ExtendedTrustManager {
    /** The client or server check that the JDK requested, which can be run against any trust manager. */
    interface TrustCheck {
        void verifyWith(X509ExtendedTrustManager manager) throws CertificateException;
    }

    /**
     * Validates a peer's certificate chain, and throws to reject it.
     *
     * @param chain the chain that the peer presented, leaf first
     * @param host the host that the certificate must be valid for, or empty for any host
     */
    abstract void checkTrusted(X509Certificate[] chain, String host, TrustCheck check) throws CertificateException;

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checkTrusted(chain, "", manager -> manager.checkClientTrusted(chain, authType));
    }

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        checkTrusted(chain, "", manager -> manager.checkClientTrusted(chain, authType, socket));
    }

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
            throws CertificateException {
        checkTrusted(chain, "", manager -> manager.checkClientTrusted(chain, authType, engine));
        if (engine != null) {
            preventResumption(engine.getHandshakeSession());
        }
    }

    /**
     * Makes the client present its current certificate on its next connection. A resumed session would keep the old one
     * for a day, even after it has expired or its CA was removed. A TLS 1.2 server has already announced a session
     * ticket at this point, and must send it.
     */
    void preventResumption(SSLSession session) {
        if (session.getProtocol().equals("TLSv1.3")) {
            session.invalidate();
        }
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checkTrusted(chain, "", manager -> manager.checkServerTrusted(chain, authType));
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        checkTrusted(chain, "", manager -> manager.checkServerTrusted(chain, authType, socket));
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
            throws CertificateException {
        String host = engine == null ? "" : String.valueOf(engine.getPeerHost());
        checkTrusted(chain, host, manager -> manager.checkServerTrusted(chain, authType, engine));
    }
}
