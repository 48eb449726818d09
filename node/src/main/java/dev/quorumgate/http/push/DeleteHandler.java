package dev.quorumgate.http.push;

import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.request.Reason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.Answer;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import io.javalin.http.Context;

/** Deletes a group, or all. The response follows when they are deleted, so no later scrape shows them; the Pushgateway only queues that. */
public final class DeleteHandler {
    private final NameRules names;
    private final CommandAppender log;

    public DeleteHandler(NameRules names, CommandAppender log) {
        this.names = names;
        this.log = log;
    }

    public void delete(Context ctx) {
        GroupingKey key = GroupingKeyPath.parse(Requests.path(ctx), GroupingKeyPath.PUSH_BASE, names);
        ctx.future(() -> log.delete(Requests.client(ctx), key).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Accepted accepted) {
                HintHeader.add(ctx, key, accepted.hint());
            }
            answer(ctx, outcome);
        }));
    }

    private static void answer(Context ctx, Outcome outcome) {
        if (outcome instanceof Outcome.Rejected rejected) {
            throw new RequestException(Reason.MALFORMED, rejected.reason());
        }
        Answer.empty(ctx, 202);
    }

    public void wipe(Context ctx) {
        ctx.future(
                () -> log.append(Requests.client(ctx), new Command.Wipe()).thenAccept(outcome -> answer(ctx, outcome)));
    }
}
