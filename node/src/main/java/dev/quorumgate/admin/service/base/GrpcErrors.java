package dev.quorumgate.admin.service.base;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.rpc.Code;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.model.ChangeInProgressException;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.cluster.model.NoQuorumException;
import dev.quorumgate.cluster.model.NodeException;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.cluster.model.UnsafeOperationException;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.format.BodyTooLargeException;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.proto.admin.NoQuorum;
import dev.quorumgate.proto.admin.Refusal;
import dev.quorumgate.proto.admin.Silence;
import dev.quorumgate.state.command.LimitExceededException;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts exceptions to the gRPC errors that {@code admin.proto} documents. */
public final class GrpcErrors {
    private static final Logger logger = LoggerFactory.getLogger(GrpcErrors.class);

    /** The trailer that indicates that an RPC must be retried on the leader. */
    private static final Metadata.Key<String> NOT_LEADER =
            Metadata.Key.of("quorumgate-not-leader", Metadata.ASCII_STRING_MARSHALLER);

    private final Supplier<String> clusterId;

    /**
     * Creates the error converter.
     *
     * @param clusterId supplies the cluster ID, which operators need to force a rejected change
     */
    public GrpcErrors(Supplier<String> clusterId) {
        this.clusterId = clusterId;
    }

    public static StatusRuntimeException notFound(String message) {
        return Status.NOT_FOUND.withDescription(message).asRuntimeException();
    }

    public static StatusRuntimeException memberNotFound(ClusterConfiguration members, String name) {
        return notFound("there is no member '" + name + "'; the members are: "
                + String.join(
                        ", ", members.allMembers().stream().map(Member::name).toList()));
    }

    public static StatusRuntimeException invalidArgument(String message) {
        return Status.INVALID_ARGUMENT.withDescription(message).asRuntimeException();
    }

    /** Returns whether a forwarded RPC failed because the receiver is not the leader. */
    static boolean isNotLeader(StatusRuntimeException failure) {
        Metadata trailers = failure.getTrailers();
        return trailers != null && trailers.containsKey(NOT_LEADER);
    }

    public StatusRuntimeException toGrpcError(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof StatusRuntimeException grpcError) {
            return grpcError;
        }
        if (failure instanceof RequestException refusal) {
            return toGrpcError(refusal);
        }
        if (failure instanceof NodeException refusal) {
            return toGrpcError(refusal, message);
        }
        if (failure instanceof ReadUnavailableException) {
            return buildError(Code.UNAVAILABLE, message, NoQuorum.getDefaultInstance());
        }
        if (failure instanceof TimeoutException) {
            return buildError(Code.DEADLINE_EXCEEDED, message, null);
        }
        if (failure instanceof InvalidParameterException
                || failure instanceof MalformedPushException
                || failure instanceof BodyTooLargeException
                || failure instanceof LimitExceededException
                || failure instanceof SelectorTooExpensiveException) {
            return buildError(Code.INVALID_ARGUMENT, message, null);
        }
        if (failure instanceof IOException) {
            return buildError(Code.UNAVAILABLE, message, null); // from another node, or from the local disk
        }
        if (failure instanceof CancellationException) {
            return buildError(Code.CANCELLED, message, null); // the caller has disconnected
        }
        if (failure instanceof InterruptedException) {
            return buildError(Code.UNAVAILABLE, "this node is stopping", null);
        }
        logger.error("an admin call failed unexpectedly", failure);
        return buildError(Code.INTERNAL, "internal error, see the node's log: " + failure, null);
    }

    private StatusRuntimeException toGrpcError(RequestException refusal) {
        // Omit the advice that explanation() adds to a Raft log failure, because it is meant for HTTP clients.
        String message = refusal.replicationFailure()
                .map(Exception::getMessage)
                .orElse(refusal.explanation().text());
        return switch (refusal.reason()) {
            case MALFORMED, UNSUPPORTED_TYPE, PUSH_LIMIT, TOO_LARGE -> invalidArgument(message);
            case UNAUTHORIZED, FORBIDDEN -> buildError(Code.PERMISSION_DENIED, message, null);
            case NOT_FOUND -> notFound(message);
            case UNEXPECTED_COUNT ->
                toGrpcError(new UnsafeOperationException(
                        message, Optional.empty(), "review the matches again with --dry-run", false));
            case INCONSISTENT, NOT_ADDABLE, KEY_REUSED, STORE_LIMIT, RULE_LIMIT, GROUP_TOO_LARGE, NOT_UPGRADED ->
                buildError(Code.FAILED_PRECONDITION, message, null);
            case UNAVAILABLE, ABANDONED -> buildError(Code.UNAVAILABLE, message, NoQuorum.getDefaultInstance());
            case NO_SPACE -> buildError(Code.RESOURCE_EXHAUSTED, "not stored: " + message, null);
            case TIMEOUT, OUTCOME_UNKNOWN -> buildError(Code.DEADLINE_EXCEEDED, message, null);
        };
    }

    private StatusRuntimeException toGrpcError(NodeException failure, String message) {
        if (failure instanceof NotLeaderException) {
            Metadata trailers = new Metadata();
            trailers.put(NOT_LEADER, "true");
            return Status.ABORTED.withDescription(message).asRuntimeException(trailers);
        }
        if (failure instanceof ChangeInProgressException) {
            return buildError(Code.ABORTED, message, null);
        }
        if (failure instanceof MemberUnreachableException unreachable) {
            Silence detail = Silence.newBuilder()
                    .setMember(unreachable.name())
                    .setAddress(unreachable.address())
                    .build();
            return buildError(Code.UNAVAILABLE, message, detail);
        }
        if (failure instanceof NoQuorumException noQuorum) {
            NoQuorum detail = NoQuorum.newBuilder()
                    .setVoters(noQuorum.voterCount())
                    .setAnswering(Math.max(
                            0,
                            noQuorum.voterCount() - noQuorum.unreachableVoters().size()))
                    .addAllSilentMembers(noQuorum.unreachableVoters())
                    .build();
            return buildError(Code.UNAVAILABLE, message, detail);
        }
        return buildError(
                Code.FAILED_PRECONDITION,
                message,
                failure instanceof UnsafeOperationException refused ? toRefusalProto(refused) : null);
    }

    private Refusal toRefusalProto(UnsafeOperationException refused) {
        Refusal.Builder detail = Refusal.newBuilder()
                .setInstead(refused.suggestedAlternative())
                .setMayBeForced(refused.canBeForced())
                .setClusterId(clusterId.get());
        refused.quorumChange().ifPresent(change -> detail.setQuorum(QuorumMessages.toProto(change)));
        return detail.build();
    }

    private static StatusRuntimeException buildError(Code code, String message, @Nullable Message detail) {
        com.google.rpc.Status.Builder status =
                com.google.rpc.Status.newBuilder().setCode(code.getNumber()).setMessage(message);
        if (detail != null) {
            status.addDetails(Any.pack(detail));
        }
        return StatusProto.toStatusRuntimeException(status.build());
    }
}
