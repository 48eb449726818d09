package dev.quorumgate.common.tls;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.Comparator;
import java.util.List;

/**
 * The order in which a node's servers prefer cipher suites. The JVM uses the CPU's AES instructions only in code from
 * the C2 compiler, which most profiles turn off. Without them, ChaCha20 is much faster than AES-GCM.
 */
public final class CipherOrder {
    public static final String CHACHA20 = "TLS_CHACHA20_POLY1305_SHA256";
    private static final boolean HAS_C2 = hasC2Compiler();

    private CipherOrder() {}

    /** Returns the cipher suites, reordered so that the fastest suite in this JVM comes first. */
    public static List<String> sortFastestFirst(List<String> suites) {
        return HAS_C2
                ? suites
                : suites.stream()
                        .sorted(Comparator.comparing(suite -> !suite.equals(CHACHA20)))
                        .toList();
    }

    private static boolean hasC2Compiler() {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm == null
                    || jvm.getVMOption("TieredStopAtLevel").getValue().equals("4");
        } catch (IllegalArgumentException e) {
            return true; // not HotSpot, so keep the default order
        }
    }
}
