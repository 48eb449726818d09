package dev.quorumgate.common.grpc;

import com.google.common.base.Throwables;
import dev.quorumgate.common.text.Utf16;
import io.grpc.Status;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;

/** Turns a failed gRPC call to another node into a message for operators. */
public final class CallFailure {

    /**
     * Limits the message length, because two nodes that wait for each other quote each other's messages, which would
     * grow without bound.
     */
    private static final int REASON_LENGTH_MAX = 300;

    /** Also occurs in the messages that another node quotes. */
    private static final String DEADLINE_EXCEEDED = "it took too long";

    private CallFailure() {}

    public static String describe(Throwable failure) {
        if (Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return DEADLINE_EXCEEDED;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return String.valueOf(cause.getMessage()); // deeper causes have only the JDK's generic messages
            }
        }
        // Netty prefixes the message with the system call and the error number.
        return String.valueOf(Throwables.getRootCause(failure).getMessage())
                .replaceFirst("^\\w+\\(\\.\\.\\) failed with error\\(-?\\d+\\): ", "");
    }

    /** Describes a failure like {@link #describe}, but adds its typical cause in a newly set up cluster. */
    public static String describeWithHint(Throwable failure) {
        String message = describe(failure).lines().findFirst().orElse("");
        if (Throwables.getRootCause(failure) instanceof UnknownHostException) {
            return "this machine cannot resolve that name; check the DNS or /etc/hosts";
        }
        if (message.matches("(?i).*connection refused.*")) {
            return "connection refused; the node is not started, or listens on another address";
        }
        if (message.contains(DEADLINE_EXCEEDED) || message.matches("(?i).*(timed out|no route|unreachable).*")) {
            return "no response; the machine is off, or a firewall blocks the port";
        }
        if (message.matches(
                "(?i).*(not an SSL/TLS record|WRONG_VERSION_NUMBER|network closed|connection reset|was not SETTINGS).*")) {
            return "the peer closed the connection; check that all nodes use TLS with the same CA, or none does";
        }
        return Utf16.truncate(message, REASON_LENGTH_MAX);
    }
}
