package dev.quorumgate.admin.cli.base;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.quorumgate.common.concurrent.Futures;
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
    private static final String HTTP_1 = "First received frame was not SETTINGS";

    private ServerErrors() {}

    public static CliException of(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        String text = Optional.ofNullable(status.getDescription()).orElse(status.getCode() + " without a reason");
        Optional<Refusal> refusal = detail(failure, Refusal.class);
        return switch (status.getCode()) {
            case INVALID_ARGUMENT -> new CliException(ExitCode.USAGE, text);
            case NOT_FOUND -> new CliException(ExitCode.NOT_FOUND, text);
            case UNAUTHENTICATED, PERMISSION_DENIED -> new CliException(ExitCode.AUTHENTICATION, text);
            case DEADLINE_EXCEEDED ->
                new CliException(
                        ExitCode.UNKNOWN,
                        "the request timed out; it is unknown whether the command had an effect."
                                + " Check the result before you retry with a longer --timeout");
            case FAILED_PRECONDITION ->
                refusal.map(each -> new CliException(ExitCode.REFUSED, describe(text, each)))
                        .orElseGet(() -> new CliException(ExitCode.FAILED, text));
            case UNAVAILABLE -> unavailable(failure, text);
            case UNIMPLEMENTED ->
                new CliException(
                        ExitCode.UNREACHABLE,
                        "the endpoint does not support this call (" + text + "); it is the Raft port of a "
                                + "node instead of its admin port (9192 by default), or the node has an older version");
            default -> new CliException(ExitCode.FAILED, text);
        };
    }

    /** Returns the exception for a connection that could not be established. */
    static CliException unreachable(String address, StatusRuntimeException failure) {
        Optional<String> ofTls = HandshakeFailureLogger.reason(failure);
        if (ofTls.isPresent()) {
            return new CliException(ExitCode.AUTHENTICATION, address + ": " + ofTls.get());
        }
        Throwable root = Futures.root(failure);
        String reason = root == failure
                ? Optional.ofNullable(failure.getStatus().getDescription()).orElse("no reason given")
                : Optional.ofNullable(root.getMessage()).orElse(root.toString());
        return new CliException(
                ExitCode.UNREACHABLE,
                address + ": "
                        + (reason.startsWith(HTTP_1)
                                ? "this is an HTTP port, not an admin port (9192 by default)"
                                : reason + advice(reason)));
    }

    /** Returns a hint to use TLS if the server closed or reset the connection, and otherwise an empty string. */
    private static String advice(String reason) {
        return Stream.of("Connection reset", "Connection closed", "Network closed")
                        .anyMatch(reason::contains)
                ? "; if the node uses TLS, specify your certificate with --tls-dir or QUORUMGATE_TLS_DIR"
                : "";
    }

    private static CliException unavailable(StatusRuntimeException failure, String text) {
        if (detail(failure, NoQuorum.class).isPresent()) {
            return new CliException(ExitCode.NO_QUORUM, text);
        }
        if (detail(failure, Silence.class).isPresent()) {
            return new CliException(ExitCode.UNREACHABLE, text);
        }
        return HandshakeFailureLogger.reason(failure)
                .map(reason -> new CliException(ExitCode.AUTHENTICATION, reason))
                // The connection was established, so the node may have received the call.
                .orElseGet(() -> new CliException(
                        ExitCode.UNKNOWN,
                        "the connection was lost (" + text + "); it is unknown whether the "
                                + "command had an effect"));
    }

    private static String describe(String text, Refusal refusal) {
        StringBuilder words = new StringBuilder("refused: ").append(text);
        if (refusal.hasQuorum()) {
            words.append("\n  now    ").append(describe(refusal.getQuorum().getBefore()));
            words.append("\n  after  ").append(describe(refusal.getQuorum().getAfter()));
            int tolerance = refusal.getQuorum().getAfter().getTolerance();
            if (tolerance < 0) {
words.append(": the cluster could no longer accept writes");
} else if (tolerance == 0) {
words.append(": the next failure stops the cluster");
}
        }
        if (!refusal.getInstead().isEmpty()) {
            words.append("\ninstead: ").append(refusal.getInstead());
        }
        if (refusal.getMayBeForced()) {
            words.append("\nto do it anyway: --force=")
                    .append(refusal.getClusterId())
                    .append("  (the cluster id)");
        }
        return words.toString();
    }

    static String describe(QuorumSafety safety) {
        return safety.getVoters() + (safety.getVoters() == 1 ? " voter, " : " voters, ") + safety.getSoundVoters()
                + " healthy, tolerance " + safety.getTolerance();
    }

    private static <M extends Message> Optional<M> detail(StatusRuntimeException failure, Class<M> kind) {
        com.google.rpc.Status status = StatusProto.fromThrowable(failure);
        for (Any each : status == null ? java.util.List.<Any>of() : status.getDetailsList()) {
            if (each.is(kind)) {
                try {
                    return Optional.of(each.unpack(kind));
                } catch (InvalidProtocolBufferException e) {
                    return Optional
                            .empty(); // another version's encoding; the message has the same information
                }
            }
        }
        return Optional.empty();
    }
}
