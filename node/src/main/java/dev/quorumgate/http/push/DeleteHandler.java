package dev.quorumgate.http.push;

import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.http.server.PlainResponse;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import io.javalin.http.Context;

/**
 * Handles the Pushgateway-compatible requests that delete one group or all groups. The response is sent after the
 * deletion is applied, so no later scrape returns the groups. The Pushgateway only queues the deletion.
 */
public final class DeleteHandler {
    private final NameRules nameRules;
    private final DeletionService deletions;

    public DeleteHandler(NameRules nameRules, DeletionService deletions) {
        this.nameRules = nameRules;
        this.deletions = deletions;
    }

    public void deleteGroup(Context ctx) {
        GroupingKey key = GroupingKeyPath.parse(Requests.path(ctx), GroupingKeyPath.PUSH_BASE, nameRules);
        ctx.future(() -> deletions.deleteGroup(Requests.clientOf(ctx), key).thenAccept(outcome -> {
            HintHeader.add(ctx, key, outcome.hint());
            PlainResponse.sendEmpty(ctx, 202);
        }));
    }

    public void wipe(Context ctx) {
        ctx.future(
                () -> deletions.wipe(Requests.clientOf(ctx)).thenAccept(outcome -> PlainResponse.sendEmpty(ctx, 202)));
    }
}
