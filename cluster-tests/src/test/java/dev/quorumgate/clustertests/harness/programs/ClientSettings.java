package dev.quorumgate.clustertests.harness.programs;

import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The connection settings that a client program needs to reach a node.
 *
 * @param url the node's base URL, without a trailing slash
 * @param environment each runtime's variable for the trusted CA, and {@code CREDENTIALS} ({@code USER:PASSWORD}), which
 *     the programs in {@code src/test/clients} pass to their libraries
 */
public record ClientSettings(String url, Map<String, String> environment) {
    private static final String STORE_PASSWORD = "changeit";

    public static ClientSettings ofPlainHttp(String url) {
        return new ClientSettings(url, Map.of());
    }

    /**
     * Returns the settings for a node with TLS and basic auth.
     *
     * @param ca the CA certificate file, next to which a Java trust store is written
     */
    public static ClientSettings withTlsAndAuth(String url, Path ca, String credentials)
            throws IOException, InterruptedException {
        return new ClientSettings(
                url,
                Map.of(
                        "CREDENTIALS", credentials,
                        "CURL_CA_BUNDLE", ca.toString(), // curl
                        "SSL_CERT_FILE", ca.toString(), // Python, Go
                        "NODE_EXTRA_CA_CERTS", ca.toString(),
                        "JDK_JAVA_OPTIONS",
                                "-Djavax.net.ssl.trustStore=" + ensureTrustStore(ca)
                                        + " -Djavax.net.ssl.trustStorePassword=" + STORE_PASSWORD));
    }

    private static Path ensureTrustStore(Path ca) throws IOException, InterruptedException {
        Path store = ca.resolveSibling("trust.p12");
        if (!store.toFile().exists()) {
            Shell.runChecked(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                    "-importcert",
                    "-noprompt",
                    "-alias",
                    "authority",
                    "-file",
                    ca.toString(),
                    "-keystore",
                    store.toString(),
                    "-storepass",
                    STORE_PASSWORD));
        }
        return store;
    }
}
