package dev.quorumgate.http.query;

import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.query.SeriesQuery;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.http.json.SeriesV2;
import dev.quorumgate.http.push.GroupingKeyPath;
import dev.quorumgate.http.server.JsonResponse;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorParser;
import io.javalin.http.Context;
import java.util.OptionalLong;

/** Handles {@code /api/v2/series}, which deletes individual series from one group. */
public final class SeriesRoutesV2 {
    private static final String BASE = "/api/v2/series";
    private static final String EXACT = "exact";
    private static final String DRY_RUN = "dry_run";
    private static final String EXPECTED_COUNT = "expected_count";

    private final LinearizableReads reads;
    private final DeletionService deletions;
    private final NameRules nameRules;

    public SeriesRoutesV2(LinearizableReads reads, DeletionService deletions, NameRules nameRules) {
        this.reads = reads;
        this.deletions = deletions;
        this.nameRules = nameRules;
    }

    public void deleteSeries(Context ctx) throws InvalidParameterException {
        Parameters parameters = QueryParameters.of(ctx, SelectorParser.PARAMETER, EXACT, DRY_RUN, EXPECTED_COUNT);
        GroupingKey key = GroupingKeyPath.parse(Requests.path(ctx), BASE, nameRules);
        String selector = parameters.singleValue(SelectorParser.PARAMETER).orElse("");
        SeriesQuery query = SeriesQuery.of(key, selector, parameters.booleanValue(EXACT));
        OptionalLong expectedCount = parameters.longValue(EXPECTED_COUNT, 0, Long.MAX_VALUE);
        Client client = Requests.clientOf(ctx);
        if (parameters.booleanValue(DRY_RUN)) {
            ctx.future(() -> reads.respondUnfiltered(ctx, (view, out) -> {
                SeriesQuery.Result matches = deletions.previewSeriesDeletion(client, view, query, expectedCount);
                JsonResponse.stream(ctx, SeriesV2.buildDeletionPreview(matches), out);
            }));
        } else {
            ctx.future(
                    () -> reads.readThenMutate(ctx, view -> deletions.deleteSeries(client, view, query, expectedCount))
                            .thenAccept(outcome -> JsonResponse.send(ctx, SeriesV2.buildDeletionResult(outcome))));
        }
    }
}
