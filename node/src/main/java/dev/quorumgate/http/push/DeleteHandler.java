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
    private final NameRules names;
    private final DeletionService deletions;

    public DeleteHandler(NameRules names, DeletionService deletions) {
        this.names = names;
        this.deletions = deletions;
    }

    public void delete(Context ctx) {
        GroupingKey key = GroupingKeyPath.parse(Requests.path(ctx), GroupingKeyPath.PUSH_BASE, names);
        ctx.future(() -> deletions.deleteGroup(Requests.client(ctx), key).thenAccept(deleted -> {
            HintHeader.add(ctx, key, deleted.hint());
            PlainResponse.empty(ctx, 202);
        }));
    }

    public void wipe(Context ctx) {
        ctx.future(() -> deletions.wipe(Requests.client(ctx)).thenAccept(deleted -> PlainResponse.empty(ctx, 202)));
    }
}
