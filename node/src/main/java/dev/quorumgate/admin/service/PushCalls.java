package dev.quorumgate.admin.service;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.GrpcErrors;
import dev.quorumgate.admin.service.base.OperatorIdentity;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.push.Push;
import dev.quorumgate.gateway.push.PushBatchLimits;
import dev.quorumgate.gateway.push.PushResult;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.push.RawBody;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.request.RequestLine;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.PushBatchReply;
import dev.quorumgate.proto.admin.PushBatchRequest;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.GroupBackupState;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.storage.codec.GroupBackupStateCodec;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Handles the push RPCs for operators, with the same validation and messages as the HTTP API. */
final class PushCalls {
    private static final int OK = 200;

    private final PushService service;
    private final GrpcErrors errors;

    PushCalls(PushService service, GrpcErrors errors) {
        this.service = service;
        this.errors = errors;
    }

    PushReply push(PushRequest request, CallDeadline deadline) throws Exception {
        return toReply(deadline.await(start(request, AdminServiceGrpc.getPushMethod())));
    }

    /** Starts all pushes before it waits for any, so that they share log entries. */
    PushBatchReply pushBatch(PushBatchRequest request, CallDeadline deadline) throws Exception {
        checkSize(request.getPushesList());
        List<CompletableFuture<PushResult>> results = new ArrayList<>();
        for (PushRequest push : request.getPushesList()) {
            try {
                results.add(start(push, AdminServiceGrpc.getPushBatchMethod()));
            } catch (RuntimeException e) {
                results.add(CompletableFuture.failedFuture(e));
            }
        }
        PushBatchReply.Builder reply = PushBatchReply.newBuilder();
        for (CompletableFuture<PushResult> result : results) {
            try {
                reply.addReplies(toReply(deadline.await(result)));
            } catch (RuntimeException e) {
                reply.addReplies(toRefusalOrThrow(errors.toGrpcError(e)));
            }
        }
        return reply.build();
    }

    private static void checkSize(List<PushRequest> pushes) {
        long bytes = pushes.stream().mapToLong(PushRequest::getSerializedSize).sum();
        if (!PushBatchLimits.allows(pushes.size(), bytes)) {
            throw GrpcErrors.invalidArgument("the batch has " + pushes.size() + " pushes with " + bytes
                    + " bytes; the limits are " + PushBatchLimits.PUSHES_MAX + " pushes and "
                    + PushBatchLimits.BYTES_MAX + " bytes, so send fewer pushes at a time");
        }
    }

    /** Converts an error that concerns only one push of a batch to a reply, and throws any other error. */
    private static PushReply toRefusalOrThrow(StatusRuntimeException error) {
        RefusalReason reason = switch (error.getStatus().getCode()) {
            case INVALID_ARGUMENT, FAILED_PRECONDITION -> RefusalReason.MALFORMED;
            case RESOURCE_EXHAUSTED -> RefusalReason.NO_SPACE;
            default -> throw error;
        };
        return PushReply.newBuilder()
                .setStatus(reason.status())
                .setText(String.valueOf(error.getStatus().getDescription()))
                .build();
    }

    private CompletableFuture<PushResult> start(PushRequest request, MethodDescriptor<?, ?> method) {
        Client client = Client.forOperator(
                new Actor(OperatorIdentity.current().user(), "quorumgate push"),
                RequestLine.ofGrpc(method.getFullMethodName()),
                Client.hashIdempotencyKey(request.getIdempotencyKey()));
        Push push = new Push(
                parseGroupingKey(client, request),
                request.getReplaceGroup() ? Command.Scope.GROUP : Command.Scope.NAMED_FAMILIES,
                request.getContentType(),
                request.hasPushedAtNanos() || request.hasSavedGroup()
                        ? Optional.of(new Command.ImportMetadata(
                                request.getPushedAtNanos(),
                                request.getFailedAtNanos(),
                                request.getUndoDeletion(),
                                request.getAddToTotals(),
                                decodeBackupState(request)))
                        : Optional.empty());
        RawBody body = RawBody.of(request.getBody().asReadOnlyByteBuffer());
        return request.getDryRun() ? service.dryRun(client, push, body) : service.push(client, push, body);
    }

    private static Optional<GroupBackupState> decodeBackupState(PushRequest request) {
        try {
            return request.hasSavedGroup()
                    ? Optional.of(GroupBackupStateCodec.decode(request.getSavedGroup()))
                    : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            throw new RequestException(RefusalReason.MALFORMED, "saved_group cannot be read: " + e.getMessage());
        }
    }

    private GroupingKey parseGroupingKey(Client client, PushRequest request) {
        try {
            return GroupKeys.fromProto(
                    request.getLabelsList(),
                    request.hasSavedGroup()
                            ? NameRules.UTF8
                            : service.settings().nameRules());
        } catch (RequestException malformed) {
            boolean isImport = request.hasPushedAtNanos();
            Map<String, String> labels = new HashMap<>();
            request.getLabelsList().forEach(label -> labels.put(label.getName(), label.getValue()));
            throw request.getDryRun() || isImport
                    ? malformed
                    : service.recordRefusal(client, malformed.withGroup(labels));
        }
    }

    private static PushReply toReply(PushResult result) {
        PushReply.Builder reply = PushReply.newBuilder()
                .setFamilies(result.size().families())
                .setSeries(result.size().series());
        if (result instanceof PushResult.Refused refused) {
            if (refused.refusal().replicationFailure().isPresent()) {
                throw refused.refusal(); // becomes a gRPC error, as in all other RPCs
            }
            return reply.setStatus(refused.reason().status())
                    .setText(refused.message())
                    .build();
        }
        ((PushResult.Accepted) result).hint().ifPresent(hint -> addHint(hint, reply));
        return reply.setStatus(OK).build();
    }

    private static void addHint(Hint hint, PushReply.Builder reply) {
        reply.setPushedSince(hint instanceof Hint.PushedSince
                        || hint == Hint.OwnTotals.KEPT
                        || hint == Hint.OwnTotals.IMPORTED_BEFORE)
                .setDeletedSince(hint instanceof Hint.DeletedSince)
                .setUnchanged(hint instanceof Hint.Unchanged);
        if (hint instanceof Hint.OwnTotals totals) {
            reply.setOwnTotals(PushReply.OwnTotals.valueOf(totals.name()));
        } else if (hint instanceof Hint.FromBackup backup) {
            reply.addAllBackupEffects(
                    backup.effects().stream().map(Enum::name).sorted().toList());
        } else if (hint instanceof Hint.MetricNotice treatment) {
            reply.setHint(treatment.message());
        } else if (hint instanceof Hint.Repeated) {
            reply.setHint(Hint.Repeated.SENTENCE);
        }
    }
}
