package dev.quorumgate.http.webconfig;

import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.net.ssl.SSLParameters;

/**
 * Configures the elliptic curves for the TLS key exchange, which the configuration file lists by their Go names. Java
 * 20 and later can set curves per server. Older versions have only a process-wide system property.
 */
public final class Curves {
    private static final String PROPERTY = "jdk.tls.namedGroups";
    private static final int JAVA_VERSION_MIN = 20;

    static final SortedMap<String, String> JDK_NAMES = new TreeMap<>(Map.of(
            "CurveP256", "secp256r1",
            "CurveP384", "secp384r1",
            "CurveP521", "secp521r1",
            "X25519", "x25519"));

    private Curves() {}

    /**
     * Returns whether the server can be restricted to the given curves, specified by their JDK names. If not,
     * {@link #unsupportedMessage} gives the remedy.
     */
    static boolean areSupported(List<String> curves) {
        return Runtime.version().feature() >= JAVA_VERSION_MIN
                || String.join(",", curves).equals(System.getProperty(PROPERTY));
    }

    static String unsupportedMessage(List<String> curves) {
        return "Java " + Runtime.version().feature() + " cannot set curves for a single server; use Java "
                + JAVA_VERSION_MIN + " or newer, or set them for the whole process with QUORUMGATE_JAVA_OPTS=-D"
                + PROPERTY + "=" + String.join(",", curves) + ", or leave this out";
    }

    /**
     * Restricts the TLS parameters to the given curves. Does nothing before Java 20, where the system property already
     * applies the curves to the whole process.
     */
    public static void applyTo(SSLParameters parameters, List<String> curves) {
        if (curves.isEmpty() || Runtime.version().feature() < JAVA_VERSION_MIN) {
            return;
        }
        try {
            SSLParameters.class.getMethod("setNamedGroups", String[].class).invoke(parameters, (Object)
                    curves.toArray(String[]::new));
        } catch (NoSuchMethodException | IllegalAccessException | InvocationTargetException e) {
            throw new IllegalStateException("this version of Java does not support a choice of curves", e);
        }
    }
}
