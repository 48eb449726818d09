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
import dev.quorumgate.state.rules.Permissions;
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
    private final NameRules nameRules;

    public GroupRoutesV2(LinearizableReads reads, DeletionService deletions, NameRules nameRules) {
        this.reads = reads;
        this.deletions = deletions;
        this.nameRules = nameRules;
    }

    public void listGroups(Context ctx) throws InvalidParameterException {
        GroupQuery query = GroupQuery.of(QueryParameters.of(ctx, GroupQuery.parameterNames()));
        ctx.future(() ->
                reads.respond(ctx, (view, out) -> JsonResponse.stream(ctx, buildGroupList(ctx, view, query), out)));
    }

    private JsonDocument buildGroupList(Context ctx, StateView view, GroupQuery query) {
        try {
            return GroupsV2.buildGroupList(view, query, Requests.permissions(ctx, view), nameRules);
        } catch (SelectorTooExpensiveException e) {
            throw RequestException.invalidParameter(SelectorParser.PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    public void serveGroup(Context ctx) throws InvalidParameterException {
        boolean includeValues = QueryParameters.of(ctx, "metrics").booleanValue("metrics");
        GroupingKey key = GroupingKeyPath.parse(Requests.path(ctx), BASE, nameRules);
        ctx.future(() -> reads.respondForJob(ctx, key.job(), (view, out) -> {
            Permissions permissions = Requests.permissions(ctx, view);
            AccessControl.rejectIfDenied(permissions.checkForGroup(Permission.SCRAPE, key));
            Optional<Group> group = key.lookupCandidates().stream()
                    .flatMap(candidateKey -> GroupsV2.findGroup(view, candidateKey).stream())
                    .findFirst();
            if (group.isEmpty()) {
                throw RequestException.groupNotFound(key);
            }
            JsonResponse.stream(
                    ctx, GroupsV2.buildGroupDetails(view, group.get(), includeValues, permissions, nameRules), out);
        }));
    }

    public void deleteGroup(Context ctx) throws InvalidParameterException {
        QueryParameters.of(ctx);
        GroupingKey key = GroupingKeyPath.parse(Requests.path(ctx), BASE, nameRules);
        ctx.future(() -> deletions
                .deleteGroup(Requests.clientOf(ctx), key)
                .thenAccept(outcome -> sendDeletionResult(ctx, outcome)));
    }

    public void deleteMatchingGroups(Context ctx) throws InvalidParameterException {
        Parameters parameters = QueryParameters.of(
                ctx,
                SelectorParser.PARAMETER,
                SearchQuery.PARAMETER,
                DRY_RUN,
                GroupDeletion.EXPECTED_COUNT,
                GroupDeletion.ALL);
        GroupDeletion request = new GroupDeletion(
                parseSearchQuery(parameters),
                parameters.longValue(GroupDeletion.EXPECTED_COUNT, 0, Long.MAX_VALUE),
                parameters.booleanValue(GroupDeletion.ALL));
        boolean isDryRun = parameters.booleanValue(DRY_RUN);
        Client client = Requests.clientOf(ctx);
        deletions.validateRequest(client, request, isDryRun);
        if (isDryRun) {
            ctx.future(() -> reads.respondUnfiltered(ctx, (view, out) -> {
                DeletionService.Preview preview = deletions.previewGroupDeletion(client, view, request);
                JsonResponse.stream(
                        ctx,
                        GroupsV2.buildDeletionPreview(view, preview.groups(), preview.isPartial(), nameRules),
                        out);
            }));
        } else {
            ctx.future(() -> reads.readThenMutate(ctx, view -> deletions.deleteGroups(client, view, request))
                    .thenAccept(outcome -> sendDeletionResult(ctx, outcome)));
        }
    }

    private static SearchQuery parseSearchQuery(Parameters parameters) throws InvalidParameterException {
        SearchQuery matchers = new SearchQuery(
                SelectorParser.parseGroupSelector(parameters.allValues(SelectorParser.PARAMETER)), List.of());
        SearchQuery search = SearchQuery.of(parameters);
        if (!matchers.isEmpty() && !search.isEmpty()) {
            throw new InvalidParameterException(SearchQuery.PARAMETER, "use match or search, not both");
        }
        return search.isEmpty() ? matchers : search;
    }

    private static void sendDeletionResult(Context ctx, Outcome.Accepted outcome) {
        JsonResponse.send(
                ctx, GroupsV2.buildDeletionResult(outcome.deletedGroups(), Hint.NotRestorable.countIn(outcome)));
    }
}
