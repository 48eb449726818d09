package dev.quorumgate.http.query;

import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.http.json.TrashV2;
import dev.quorumgate.http.server.JsonResponse;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.select.InvalidParameterException;
import io.javalin.http.Context;

/** Handles {@code /api/v2/trash}, which lists and restores deleted groups and series. */
public final class TrashRoutesV2 {

    private static final String ALL = "all";

    private final LinearizableReads reads;
    private final DeletionService deletions;

    public TrashRoutesV2(LinearizableReads reads, DeletionService deletions) {
        this.reads = reads;
        this.deletions = deletions;
    }

    public void listDeletions(Context ctx) throws InvalidParameterException {
        TrashQuery query =
                TrashQuery.of(QueryParameters.of(ctx, SearchQuery.PARAMETER, TrashQuery.DELETION, TrashQuery.MAX_AGE));
        ctx.future(() -> reads.respond(
                ctx,
                (view, out) ->
                        JsonResponse.stream(ctx, TrashV2.buildDeletionList(deletions.findInTrash(view, query)), out)));
    }

    public void restore(Context ctx) throws InvalidParameterException {
        Parameters parameters =
                QueryParameters.of(ctx, SearchQuery.PARAMETER, TrashQuery.DELETION, TrashQuery.MAX_AGE, ALL);
        TrashQuery query = TrashQuery.of(parameters);
        if (!parameters.booleanValue(ALL) && query.selectsAll()) {
            throw new InvalidParameterException(
                    ALL, "select groups with search, deletion or max_age_seconds, or set all=true");
        }
        ctx.future(() -> reads.readThenMutate(ctx, view -> deletions.restore(Requests.clientOf(ctx), view, query))
                .thenAccept(result -> JsonResponse.send(ctx, TrashV2.buildRestoreResult(result))));
    }
}
