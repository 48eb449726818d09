package dev.quorumgate.common.grpc;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.text.Utf16;
import io.grpc.Status;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;

/** Describes why a call to another node failed, for operators. */
public final class CallFailure {

    /** Two nodes that wait for each other quote each other's reasons, which would grow without end. */
    private static final int REASON_LENGTH_MAX = 300;

    private CallFailure() {}

    public static String describe(Throwable failure) {
        if (Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "it took too long";
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return String.valueOf(cause.getMessage()); // its own causes have only the words of the JDK
            }
        }
        // Netty writes the system call and its number before the message
        return String.valueOf(Futures.root(failure).getMessage())
                .replaceFirst("^\\w+\\(\\.\\.\\) failed with error\\(-?\\d+\\): ", "");
    }

    /** Like {@link #describe}, with the usual cause of that failure between new nodes. */
    public static String explain(Throwable failure) {
        String text = describe(failure).lines().findFirst().orElse("");
        if (Futures.root(failure) instanceof UnknownHostException) {
            return "this machine cannot resolve that name; check the DNS or /etc/hosts";
        }
        if (text.matches("(?i).*connection refused.*")) {
            return "connection refused; the node is not started, or listens on another address";
        }
        if (text.matches("(?i).*(took too long|timed out|no route|unreachable).*")) {
            return "no response; the machine is off, or a firewall blocks the port";
        }
        if (text.matches(
                "(?i).*(not an SSL/TLS record|WRONG_VERSION_NUMBER|network closed|connection reset|was not SETTINGS).*")) {
            return "the peer closed the connection; check that all nodes use TLS with the same CA, or none does";
        }
        return Utf16.cut(text, REASON_LENGTH_MAX);
    }
}
