package dev.quorumgate.admin.cli.base;

import com.google.common.base.Throwables;
import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.quorumgate.common.tls.HandshakeFailureLogger;
import dev.quorumgate.proto.admin.NoQuorum;
import dev.quorumgate.proto.admin.QuorumSafety;
import dev.quorumgate.proto.admin.Refusal;
import dev.quorumgate.proto.admin.Silence;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Optional;
import java.util.stream.Stream;

/** Maps failed gRPC calls to error messages and exit codes. */
public final class ServerErrors {
    /** The start of gRPC's error message when the server speaks HTTP/1. */
    private static final String HTTP_1_ERROR = "First received frame was not SETTINGS";

    private ServerErrors() {}

    public static CliException toCliException(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        String description =
                Optional.ofNullable(status.getDescription()).orElse(status.getCode() + " without a reason");
        Optional<Refusal> refusal = findErrorDetail(failure, Refusal.class);
        return switch (status.getCode()) {
            case INVALID_ARGUMENT -> new CliException(ExitCode.USAGE, description);
            case NOT_FOUND -> new CliException(ExitCode.NOT_FOUND, description);
            case UNAUTHENTICATED, PERMISSION_DENIED -> new CliException(ExitCode.AUTHENTICATION, description);
            case DEADLINE_EXCEEDED ->
                new CliException(
                        ExitCode.UNKNOWN,
                        "the request timed out; it is unknown whether the command had an effect."
                                + " Check the result before you retry with a longer --timeout");
            case FAILED_PRECONDITION ->
                refusal.map(each -> new CliException(ExitCode.REFUSED, describeRefusal(description, each)))
                        .orElseGet(() -> new CliException(ExitCode.FAILED, description));
            case UNAVAILABLE -> mapUnavailable(failure, description);
            case UNIMPLEMENTED ->
                new CliException(
                        ExitCode.UNREACHABLE,
                        "the endpoint does not support this call (" + description + "); it is the Raft port of a "
                                + "node instead of its admin port (9192 by default), or the node has an older version");
            default -> new CliException(ExitCode.FAILED, description);
        };
    }

    /** Returns the exception for a connection that could not be established. */
    static CliException mapConnectFailure(String address, StatusRuntimeException failure) {
        Optional<String> tlsReason = HandshakeFailureLogger.describeTlsFailure(failure);
        if (tlsReason.isPresent()) {
            return new CliException(ExitCode.AUTHENTICATION, address + ": " + tlsReason.get());
        }
        Throwable root = Throwables.getRootCause(failure);
        String reason = root == failure
                ? Optional.ofNullable(failure.getStatus().getDescription()).orElse("no reason given")
                : Optional.ofNullable(root.getMessage()).orElse(root.toString());
        return new CliException(
                ExitCode.UNREACHABLE,
                address + ": "
                        + (reason.startsWith(HTTP_1_ERROR)
                                ? "this is an HTTP port, not an admin port (9192 by default)"
                                : reason + tlsHint(reason)));
    }

    /** Returns a hint to use TLS if the server closed or reset the connection, and otherwise an empty string. */
    private static String tlsHint(String reason) {
        return Stream.of("Connection reset", "Connection closed", "Network closed")
                        .anyMatch(reason::contains)
                ? "; if the node uses TLS, specify your certificate with --tls-dir or QUORUMGATE_TLS_DIR"
                : "";
    }

    private static CliException mapUnavailable(StatusRuntimeException failure, String description) {
        if (findErrorDetail(failure, NoQuorum.class).isPresent()) {
            return new CliException(ExitCode.NO_QUORUM, description);
        }
        if (findErrorDetail(failure, Silence.class).isPresent()) {
            return new CliException(ExitCode.UNREACHABLE, description);
        }
        return HandshakeFailureLogger.describeTlsFailure(failure)
                .map(reason -> new CliException(ExitCode.AUTHENTICATION, reason))
                // The connection was established, so the node may have received the call.
                .orElseGet(() -> new CliException(
                        ExitCode.UNKNOWN,
                        "the connection was lost (" + description + "); it is unknown whether the "
                                + "command had an effect"));
    }

    private static String describeRefusal(String description, Refusal refusal) {
        StringBuilder message = new StringBuilder("refused: ").append(description);
        if (refusal.hasQuorum()) {
            message.append("\n  now    ")
                    .append(describeQuorum(refusal.getQuorum().getBefore()));
            message.append("\n  after  ")
                    .append(describeQuorum(refusal.getQuorum().getAfter()));
            int tolerance = refusal.getQuorum().getAfter().getTolerance();
            if (tolerance < 0) {
                message.append(": the cluster could no longer accept writes");
            } else if (tolerance == 0) {
                message.append(": the next failure stops the cluster");
            }
        }
        if (!refusal.getInstead().isEmpty()) {
            message.append("\ninstead: ").append(refusal.getInstead());
        }
        if (refusal.getMayBeForced()) {
            message.append("\nto do it anyway: --force=")
                    .append(refusal.getClusterId())
                    .append("  (the cluster id)");
        }
        return message.toString();
    }

    static String describeQuorum(QuorumSafety safety) {
        return safety.getVoters() + (safety.getVoters() == 1 ? " voter, " : " voters, ") + safety.getSoundVoters()
                + " healthy, tolerance " + safety.getTolerance();
    }

    private static <M extends Message> Optional<M> findErrorDetail(StatusRuntimeException failure, Class<M> type) {
        com.google.rpc.Status status = StatusProto.fromThrowable(failure);
        for (Any detail : status == null ? java.util.List.<Any>of() : status.getDetailsList()) {
            if (detail.is(type)) {
                try {
                    return Optional.of(detail.unpack(type));
                } catch (InvalidProtocolBufferException e) {
                    return Optional.empty(); // another version's encoding; the message has the same information
                }
            }
        }
        return Optional.empty();
    }
}
