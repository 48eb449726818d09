package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.gateway.query.Rejections;
import dev.quorumgate.metrics.format.BodyTooLargeException;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.PushBody;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.LimitExceededException;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushCommands;
import java.util.List;

/** Pushes by operators, with the same checks and texts as over HTTP. */
final class PushCalls {
    private static final int OK = 200;
    private static final int REFUSED = 400;
    private static final int TOO_LARGE = 413;
    private static final String SOURCE = "quorumgate push";

    private final GroupAccess groups;

    PushCalls(GroupAccess groups) {
        this.groups = groups;
    }

    PushReply push(PushRequest request, CallDeadline deadline) throws Exception {
        GroupingKey key = GroupKeys.of(request.getLabelsList(), groups.names());
        PushReply.Builder reply = PushReply.newBuilder();
        List<PushedFamily> families;
        Command command;
        try {
            families = parse(request);
            reply.setFamilies(families.size())
                    .setSeries(families.stream()
                            .mapToLong(family -> family.metrics().size())
                            .sum());
            Command.Scope scope = request.getReplaceGroup() ? Command.Scope.GROUP : Command.Scope.NAMED_FAMILIES;
            command = imported(PushCommands.command(key, families, scope, groups.rules(), SOURCE), request);
        } catch (MalformedPushException e) {
            return refused(reply, REFUSED, String.valueOf(e.getMessage()));
        } catch (BodyTooLargeException e) {
            return refused(reply, TOO_LARGE, String.valueOf(e.getMessage()));
        } catch (LimitExceededException e) {
            return refused(reply, REFUSED, Outcome.Rejected.WORDS + ": " + e.getMessage());
        }
        Outcome outcome = request.getDryRun()
                ? deadline.await(groups.reader().linearizable())
                        .tried(command)
                        .outcomes()
                        .get(0)
                : deadline.await(groups.log().append(command));
        if (outcome instanceof Outcome.Rejected rejected) {
            return refused(reply, Rejections.status(rejected), Rejections.text(rejected));
        }
        return reply.setStatus(OK)
                .setPushedSince(Hint.isGiven(Hint.PushedSince.class, outcome))
                .build();
    }

    private static Command imported(Command command, PushRequest request) {
        return request.hasPushedAtNanos() && command instanceof Command.Push push
                ? push.importedWith(new Command.Times(request.getPushedAtNanos(), request.getFailedAtNanos()))
                : command;
    }

    private static PushReply refused(PushReply.Builder reply, int status, String text) {
        return reply.setStatus(status).setText(text).build();
    }

    private List<PushedFamily> parse(PushRequest request) throws MalformedPushException, BodyTooLargeException {
        byte[] body = request.getBody().toByteArray();
        return PushBody.decode(body, body.length, "", groups.bodyBytesMax(), bytes -> {})
                .parse(request.getContentType(), groups.names());
    }
}
