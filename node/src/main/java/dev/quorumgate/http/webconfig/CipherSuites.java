package dev.quorumgate.http.webconfig;

import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * The cipher suites allowed in the web configuration file, which are the suites that Go supports. The JDK uses the same
 * registered names.
 */
final class CipherSuites {
    /** The suites that Go always offers with TLS 1.3, regardless of the configuration. */
    static final List<String> TLS13_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /**
     * Go's defaults, in the order of preference. Older Windows has no other suite for an RSA certificate than the last
     * ones.
     */
    static final List<String> DEFAULT_SUITES = Stream.concat(
                    TLS13_SUITES.stream(),
                    Stream.of(
                            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
                            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
                            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
                            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
                            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
                            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
                            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
                            "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
                            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA"))
            .toList();

    static final List<String> KNOWN_SUITES = Stream.concat(
                    DEFAULT_SUITES.stream(),
                    Stream.of(
                            "TLS_RSA_WITH_AES_128_CBC_SHA",
                            "TLS_RSA_WITH_AES_128_GCM_SHA256",
                            "TLS_RSA_WITH_AES_256_CBC_SHA",
                            "TLS_RSA_WITH_AES_256_GCM_SHA384"))
            .sorted()
            .toList();

    private CipherSuites() {}

    /** Returns whether the running JDK supports a cipher suite. Newer JDKs disable some suites that Go supports. */
    static boolean isSupported(String name) {
        try {
            return Arrays.asList(
                            SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites())
                    .contains(name);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this version of Java does not support TLS", e);
        }
    }
}
