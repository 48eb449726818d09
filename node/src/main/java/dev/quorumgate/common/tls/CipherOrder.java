package dev.quorumgate.common.tls;

import java.util.Comparator;
import java.util.List;

/**
 * The order in which the JDK's engine prefers cipher suites; BoringSSL has its own. The JVM uses the CPU's AES
 * instructions only in code from the C2 compiler, which a node gets late or never. Without them, ChaCha20 is much
 * faster than AES-GCM.
 */
public final class CipherOrder {
    public static final String CHACHA20 = "TLS_CHACHA20_POLY1305_SHA256";

    private CipherOrder() {}

    /** Returns the cipher suites, with ChaCha20 first. */
    public static List<String> sortFastestFirst(List<String> suites) {
        return suites.stream()
                .sorted(Comparator.comparing(suite -> !suite.equals(CHACHA20)))
                .toList();
    }
}
