package dev.quorumgate.common.tls;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning with the peer and the reason when a connection fails because of certificates. Each combination of host
 * and reason is logged at most once per ten seconds. Thread-safe.
 */
public final class HandshakeFailureLogger {
    private static final Logger logger = LoggerFactory.getLogger(HandshakeFailureLogger.class);

    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int KEYS_MAX = 1000;

    /** Neither engine has types for its errors. The JDK's wording comes first, and then that of BoringSSL. */
    private static final Pattern NO_CERTIFICATE =
            Pattern.compile("(?i)empty client certificate chain|PEER_DID_NOT_RETURN_A_CERTIFICATE");

    private static final Pattern ALERT = Pattern.compile("(?:Received fatal alert: |(?:SSLV3|TLSV1)_ALERT_)(\\w+)");

    private static final Pattern BORINGSSL_ERROR = Pattern.compile("OPENSSL_internal:(\\w+)");

    private final Map<String, Long> loggedAtNanos = new LinkedHashMap<>();

    /**
     * Logs a client's failed handshake with this node, if TLS or a certificate was the cause.
     *
     * @param portName the name by which operators know the port, such as its flag
     */
    public void logInboundFailure(String portName, @Nullable SocketAddress caller, Throwable failure) {
        describeTlsFailure(failure).ifPresent(reason -> logInboundFailure(portName, caller, reason));
    }

    /** Logs that this node rejected a client for the given reason. */
    public void logInboundFailure(String portName, @Nullable SocketAddress caller, String reason) {
        if (shouldLog(portName + formatHost(caller) + reason)) {
            logger.warn("{}: rejected a connection from {}: {}", portName, formatAddress(caller), reason);
        }
    }

    /** Logs a failed connection to another node, if TLS or a certificate was the cause. */
    public void logOutboundFailure(String address, Throwable failure) {
        describeTlsFailure(failure).ifPresent(reason -> logOutboundFailure(address, reason));
    }

    /** Logs that this node cannot connect to another node for the given reason. */
    public void logOutboundFailure(String address, String reason) {
        if (shouldLog(address + reason)) {
            logger.warn("cannot connect to {}: {}", address, reason);
        }
    }

    /** Returns the reason why a connection failed, or empty if the failure is unrelated to TLS and certificates. */
    public static Optional<String> describeTlsFailure(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return Optional.of(String.valueOf(cause.getMessage()));
            }
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException tls) {
                return describeTlsFailure(tls);
            }
        }
        return Optional.empty();
    }

    private static Optional<String> describeTlsFailure(SSLException failure) {
        String message = String.valueOf(failure.getMessage());
        if (NO_CERTIFICATE.matcher(message).find()) {
            return Optional.of("it has no certificate");
        }
        Matcher alert = ALERT.matcher(message);
        if (alert.find()) {
            return Optional.of("the other side does not accept our certificate ("
                    + alert.group(1).toLowerCase(Locale.ROOT)
                    + "); its log has the reason, such as an unknown CA or a name that is not allowed");
        }
        Matcher error = BORINGSSL_ERROR.matcher(message);
        if (error.find()) {
            // OpenSSL sends its alert unencrypted, so BoringSSL sees only a record that is too short.
            return Optional.of(
                    error.group(1).equals("BAD_PACKET_LENGTH")
                            ? "it aborted the handshake, and may not trust our certificate"
                            : "TLS failed: "
                                    + error.group(1).toLowerCase(Locale.ROOT).replace('_', ' '));
        }
        if (failure.getClass().getSimpleName().equals("NotSslRecordException")) {
            return Optional.of("it does not speak TLS");
        }
        // Port scans disconnect during the handshake, and other connections may end abruptly, too.
        return failure instanceof SSLHandshakeException && !message.contains("closed")
                ? Optional.of(message)
                : Optional.empty();
    }

    private static String formatHost(@Nullable SocketAddress caller) {
        return caller instanceof InetSocketAddress inetAddress ? inetAddress.getHostString() : String.valueOf(caller);
    }

    private static String formatAddress(@Nullable SocketAddress caller) {
        return caller instanceof InetSocketAddress inetAddress
                ? inetAddress.getHostString() + ":" + inetAddress.getPort()
                : String.valueOf(caller);
    }

    private synchronized boolean shouldLog(String key) {
        long now = System.nanoTime();
        Long lastLoggedNanos = loggedAtNanos.remove(key);
        if (lastLoggedNanos == null && loggedAtNanos.size() >= KEYS_MAX) {
            loggedAtNanos.remove(loggedAtNanos.keySet().iterator().next());
        }
        boolean isDue = lastLoggedNanos == null || now - lastLoggedNanos > LOG_INTERVAL_NANOS;
        loggedAtNanos.put(key, isDue ? Long.valueOf(now) : lastLoggedNanos);
        return isDue;
    }
}
