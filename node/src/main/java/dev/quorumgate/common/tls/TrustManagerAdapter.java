package dev.quorumgate.common.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** A trust manager with one method to implement, where the JDK has six. */
abstract class TrustManagerAdapter extends X509ExtendedTrustManager {
    /** The check that the JDK asks for. */
    interface Check {
        void by(X509ExtendedTrustManager manager) throws CertificateException;
    }

    /**
     * Rejects a certificate by an exception.
     *
     * @param chain as it was shown, the certificate itself first
     * @param host that the certificate should be for; empty if there is none
     */
    abstract void check(X509Certificate[] chain, String host, Check check) throws CertificateException;

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, "", manager -> manager.checkClientTrusted(chain, authType));
    }

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        check(chain, "", manager -> manager.checkClientTrusted(chain, authType, socket));
    }

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
            throws CertificateException {
        check(chain, "", manager -> manager.checkClientTrusted(chain, authType, engine));
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, "", manager -> manager.checkServerTrusted(chain, authType));
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        check(chain, "", manager -> manager.checkServerTrusted(chain, authType, socket));
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
            throws CertificateException {
        String host = engine == null ? "" : String.valueOf(engine.getPeerHost());
        check(chain, host, manager -> manager.checkServerTrusted(chain, authType, engine));
    }
}
