package dev.quorumgate.http.query;

import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.delete.GroupDeletion;
import dev.quorumgate.gateway.query.GroupQuery;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.json.GroupsV2;
import dev.quorumgate.http.json.JsonDocument;
import dev.quorumgate.http.push.GroupingKeyPath;
import dev.quorumgate.http.server.JsonResponse;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import io.javalin.http.Context;
import java.util.List;
import java.util.Optional;

/**
 * Handles {@code /api/v2/groups}, which reads and deletes either one group by its path, or all groups that match a
 * query.
 */
public final class GroupRoutesV2 {

    /** The route prefix. A grouping key follows it in the same form as in a push path. */
    private static final String BASE = "/api/v2/groups";

    private static final String DRY_RUN = "dry_run";

    private final LinearizableReads reads;
    private final DeletionService deletions;
    private final NameRules names;

    public GroupRoutesV2(LinearizableReads reads, DeletionService deletions, NameRules names) {
        this.reads = reads;
        this.deletions = deletions;
        this.names = names;
    }

    public void list(Context ctx) throws InvalidParameterException {
        GroupQuery query = GroupQuery.of(QueryParameters.of(ctx, GroupQuery.parameters()));
        ctx.future(() -> reads.answer(ctx, (groups, out) -> JsonResponse.stream(ctx, list(groups, query), out)));
    }

    private JsonDocument list(StateView groups, GroupQuery query) {
        try {
            return GroupsV2.list(groups, query, names);
        } catch (SelectorTooExpensiveException e) {
            throw RequestException.invalid(SelectorParser.PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    public void one(Context ctx) throws InvalidParameterException {
        boolean values = QueryParameters.of(ctx, "metrics").isOn("metrics");
        GroupingKey key = GroupingKeyPath.parse(Requests.path(ctx), BASE, names);
        ctx.future(() -> reads.answer(ctx, (groups, out) -> {
            AccessControl.refuse(Requests.permissions(ctx, groups).denial(Permission.SCRAPE, key));
            Optional<Group> group = key.readings().stream()
                    .flatMap(reading -> GroupsV2.find(groups, reading).stream())
                    .findFirst();
            if (group.isEmpty()) {
                throw RequestException.noGroup(key);
            }
            JsonResponse.stream(ctx, GroupsV2.one(groups, group.get(), values, names), out);
        }));
    }

    public void deleteOne(Context ctx) throws InvalidParameterException {
        QueryParameters.of(ctx);
        GroupingKey key = GroupingKeyPath.parse(Requests.path(ctx), BASE, names);
        ctx.future(() -> deletions.deleteGroup(Requests.client(ctx), key).thenAccept(deleted -> answer(ctx, deleted)));
    }

    public void deleteMatching(Context ctx) throws InvalidParameterException {
        Parameters parameters = QueryParameters.of(
                ctx,
                SelectorParser.PARAMETER,
                SearchQuery.PARAMETER,
                DRY_RUN,
                GroupDeletion.EXPECTED_COUNT,
                GroupDeletion.ALL);
        GroupDeletion request = new GroupDeletion(
                search(parameters),
                parameters.number(GroupDeletion.EXPECTED_COUNT, 0, Long.MAX_VALUE),
                parameters.isOn(GroupDeletion.ALL));
        boolean isDryRun = parameters.isOn(DRY_RUN);
        Client client = Requests.client(ctx);
        deletions.check(client, request, isDryRun);
        if (isDryRun) {
            ctx.future(() -> reads.answerFromAll(ctx, (view, out) -> {
                DeletionService.Preview preview = deletions.previewGroups(client, view, request);
                JsonResponse.stream(ctx, GroupsV2.wouldDelete(view, preview.groups(), preview.isPartial(), names), out);
            }));
        } else {
            ctx.future(() -> reads.change(ctx, view -> deletions.deleteGroups(client, view, request))
                    .thenAccept(deleted -> answer(ctx, deleted)));
        }
    }

    private static SearchQuery search(Parameters parameters) throws InvalidParameterException {
        SearchQuery matchers =
                new SearchQuery(SelectorParser.selector(parameters.all(SelectorParser.PARAMETER)), List.of());
        SearchQuery search = SearchQuery.of(parameters);
        if (!matchers.isEmpty() && !search.isEmpty()) {
            throw new InvalidParameterException(SearchQuery.PARAMETER, "use match or search, not both");
        }
        return search.isEmpty() ? matchers : search;
    }

    private static void answer(Context ctx, Outcome.Accepted deleted) {
        JsonResponse.send(ctx, GroupsV2.deleted(deleted.deletedGroups(), Hint.NotRestorable.in(deleted)));
    }
}
