package dev.quorumgate.common.tls;

import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.util.Set;

/** Decides whether BoringSSL, which comes with Netty, may replace the JDK's TLS engine. */
public final class NativeTls {
    private static final Set<String> KEY_ALGORITHMS = Set.of("RSA", "EC");

    private NativeTls() {}

    /** Returns false if the operator has given Java a security policy, which BoringSSL would ignore. */
    public static boolean isPermitted() {
        return System.getProperty("java.security.properties") == null;
    }

    public static boolean canPresent(PrivateKey key) {
        return KEY_ALGORITHMS.contains(key.getAlgorithm());
    }

    /** Returns false for P-521 and Ed25519 keys, whose signatures BoringSSL does not accept from a peer. */
    static boolean canVerify(PublicKey key) {
        return key instanceof ECPublicKey ec
                ? ec.getParams().getCurve().getField().getFieldSize() <= 384
                : key.getAlgorithm().equals("RSA");
    }
}
