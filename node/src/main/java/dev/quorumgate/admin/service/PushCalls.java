package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.gateway.push.Push;
import dev.quorumgate.gateway.push.PushResult;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.push.RawBody;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import java.util.Optional;

/** Pushes by operators, with the same checks and texts as over HTTP. */
final class PushCalls {
    private static final int OK = 200;

    private static final Client OPERATOR = Client.operator("quorumgate push");

    private final PushService service;

    PushCalls(PushService service) {
        this.service = service;
    }

    PushReply push(PushRequest request, CallDeadline deadline) throws Exception {
        Push push = new Push(
                GroupKeys.of(request.getLabelsList(), service.settings().names()),
                request.getReplaceGroup() ? Command.Scope.GROUP : Command.Scope.NAMED_FAMILIES,
                request.getContentType(),
                request.hasPushedAtNanos()
                        ? Optional.of(new Command.Times(
                                request.getPushedAtNanos(), request.getFailedAtNanos(), request.getUndoDeletion()))
                        : Optional.empty());
        RawBody body = RawBody.of(request.getBody().asReadOnlyByteBuffer());
        return reply(deadline.await(
                request.getDryRun() ? service.dryRun(OPERATOR, push, body) : service.push(OPERATOR, push, body)));
    }

    private static PushReply reply(PushResult result) throws Exception {
        PushReply.Builder reply = PushReply.newBuilder()
                .setFamilies(result.size().families())
                .setSeries(result.size().series());
        if (result instanceof PushResult.Refused refused) {
            Optional<Exception> logFailure = refused.refusal().logFailure();
            if (logFailure.isPresent()) {
                throw logFailure.get(); // it is a gRPC error, as in all other calls
            }
            return reply.setStatus(refused.reason().status())
                    .setText(refused.text())
                    .build();
        }
        Optional<Hint> hint = ((PushResult.Accepted) result).hint();
        return reply.setStatus(OK)
                .setPushedSince(hint.filter(Hint.PushedSince.class::isInstance).isPresent())
                .setDeletedSince(
                        hint.filter(Hint.DeletedSince.class::isInstance).isPresent())
                .setUnchanged(hint.filter(Hint.Unchanged.class::isInstance).isPresent())
                .build();
    }
}
