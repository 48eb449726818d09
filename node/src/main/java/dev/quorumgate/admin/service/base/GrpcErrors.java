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
import dev.quorumgate.cluster.model.RefusedException;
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

    public static StatusRuntimeException notFound(String what) {
        return Status.NOT_FOUND.withDescription(what).asRuntimeException();
    }

    public static StatusRuntimeException noMember(ClusterConfiguration members, String name) {
        return notFound("there is no member '" + name + "'; the members are: "
                + String.join(", ", members.all().stream().map(Member::name).toList()));
    }

    public static StatusRuntimeException invalid(String what) {
        return Status.INVALID_ARGUMENT.withDescription(what).asRuntimeException();
    }

    /** Returns whether a forwarded RPC failed because the receiver is not the leader. */
    static boolean isNotLeader(StatusRuntimeException failure) {
        Metadata trailers = failure.getTrailers();
        return trailers != null && trailers.containsKey(NOT_LEADER);
    }

    public StatusRuntimeException of(Throwable failure) {
        String text = String.valueOf(failure.getMessage());
        if (failure instanceof StatusRuntimeException known) {
            return known;
        }
        if (failure instanceof RequestException refusal) {
            return of(refusal);
        }
        if (failure instanceof NodeException refusal) {
            return of(refusal, text);
        }
        if (failure instanceof ReadUnavailableException) {
            return status(Code.UNAVAILABLE, text, NoQuorum.getDefaultInstance());
        }
        if (failure instanceof TimeoutException) {
            return status(Code.DEADLINE_EXCEEDED, text, null);
        }
        if (failure instanceof InvalidParameterException
                || failure instanceof MalformedPushException
                || failure instanceof BodyTooLargeException
                || failure instanceof LimitExceededException
                || failure instanceof SelectorTooExpensiveException) {
            return status(Code.INVALID_ARGUMENT, text, null);
        }
        if (failure instanceof IOException) {
            return status(Code.UNAVAILABLE, text, null); // from another node, or from the local disk
        }
        if (failure instanceof CancellationException) {
            return status(Code.CANCELLED, text, null); // the caller has disconnected
        }
        if (failure instanceof InterruptedException) {
            return status(Code.UNAVAILABLE, "this node is stopping", null);
        }
        logger.error("an admin call failed unexpectedly", failure);
        return status(Code.INTERNAL, "internal error, see the node's log: " + failure, null);
    }

    private StatusRuntimeException of(RequestException refusal) {
        // Omit the advice that explanation() adds to a Raft log failure, because it is meant for HTTP clients.
        String text = refusal.logFailure().map(Exception::getMessage).orElse(refusal.explanation());
        return switch (refusal.reason()) {
            case MALFORMED, UNSUPPORTED_TYPE, PUSH_LIMIT, TOO_LARGE -> invalid(text);
            case FORBIDDEN -> status(Code.PERMISSION_DENIED, text, null);
            case NOT_FOUND -> notFound(text);
            case UNEXPECTED_COUNT ->
                of(new RefusedException(text, Optional.empty(), "review the matches again with --dry-run", false));
            case INCONSISTENT, NOT_ADDABLE, KEY_REUSED, STORE_LIMIT, RULE_LIMIT, GROUP_TOO_LARGE ->
                status(Code.FAILED_PRECONDITION, text, null);
            case UNAVAILABLE, ABANDONED -> status(Code.UNAVAILABLE, text, NoQuorum.getDefaultInstance());
            case NO_SPACE -> status(Code.RESOURCE_EXHAUSTED, "not stored: " + text, null);
            case TIMEOUT, OUTCOME_UNKNOWN -> status(Code.DEADLINE_EXCEEDED, text, null);
        };
    }

    private StatusRuntimeException of(NodeException failure, String text) {
        if (failure instanceof NotLeaderException) {
            Metadata trailers = new Metadata();
            trailers.put(NOT_LEADER, "true");
            return Status.ABORTED.withDescription(text).asRuntimeException(trailers);
        }
        if (failure instanceof ChangeInProgressException) {
            return status(Code.ABORTED, text, null);
        }
        if (failure instanceof MemberUnreachableException silent) {
            Silence detail = Silence.newBuilder()
                    .setMember(silent.name())
                    .setAddress(silent.address())
                    .build();
            return status(Code.UNAVAILABLE, text, detail);
        }
        if (failure instanceof NoQuorumException none) {
            NoQuorum detail = NoQuorum.newBuilder()
                    .setVoters(none.voters())
                    .setAnswering(Math.max(0, none.voters() - none.silent().size()))
                    .addAllSilentMembers(none.silent())
                    .build();
            return status(Code.UNAVAILABLE, text, detail);
        }
        return status(
                Code.FAILED_PRECONDITION, text, failure instanceof RefusedException refused ? detail(refused) : null);
    }

    private Refusal detail(RefusedException refused) {
        Refusal.Builder detail = Refusal.newBuilder()
                .setInstead(refused.instead())
                .setMayBeForced(refused.mayBeForced())
                .setClusterId(clusterId.get());
        refused.change().ifPresent(change -> detail.setQuorum(QuorumMessages.message(change)));
        return detail.build();
    }

    private static StatusRuntimeException status(Code code, String text, @Nullable Message detail) {
        com.google.rpc.Status.Builder status =
                com.google.rpc.Status.newBuilder().setCode(code.getNumber()).setMessage(text);
        if (detail != null) {
            status.addDetails(Any.pack(detail));
        }
        return StatusProto.toStatusRuntimeException(status.build());
    }
}
