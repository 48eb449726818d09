package dev.quorumgate.http.query;

import dev.quorumgate.gateway.query.GroupQuery;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.query.Search;
import dev.quorumgate.gateway.request.Access;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.request.Reason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.json.GroupsV2;
import dev.quorumgate.http.json.JsonDocument;
import dev.quorumgate.http.push.GroupingKeyPath;
import dev.quorumgate.http.server.JsonAnswer;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.select.TooMuchToMatchException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Groups;
import io.javalin.http.Context;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Shows and deletes groups: one by its path, or all that match. */
public final class GroupRoutesV2 {

    /** Followed by the path of a group as behind {@code /metrics}. */
    private static final String BASE = "/api/v2/groups";

    private static final String DRY_RUN = "dry_run";
    private static final String EXPECTED_COUNT = "expected_count";
    private static final String ALL = "all";

    private final LinearizableReads reads;
    private final CommandAppender log;
    private final NameRules names;
    private final boolean adminApi;

    /** @param adminApi whether all groups may be deleted at once */
    public GroupRoutesV2(LinearizableReads reads, CommandAppender log, NameRules names, boolean adminApi) {
        this.reads = reads;
        this.log = log;
        this.names = names;
        this.adminApi = adminApi;
    }

    public void list(Context ctx) throws InvalidParameterException {
        GroupQuery query = GroupQuery.of(QueryParameters.of(ctx, GroupQuery.parameters()));
        ctx.future(() -> reads.answer(ctx, (groups, out) -> JsonAnswer.stream(ctx, list(groups, query), out)));
    }

    private JsonDocument list(Groups groups, GroupQuery query) {
        try {
            return GroupsV2.list(groups, query, names);
        } catch (TooMuchToMatchException e) {
            throw tooMuch(e.getMessage());
        }
    }

    public void one(Context ctx) throws InvalidParameterException {
        boolean values = QueryParameters.of(ctx, "metrics").isOn("metrics");
        GroupingKey key = GroupingKeyPath.parse(Requests.path(ctx), BASE, names);
        ctx.future(() -> reads.answer(ctx, (groups, out) -> {
            Access.refuse(Requests.permissions(ctx, groups).denial(Right.SCRAPE, key));
            Optional<Group> group = key.readings().stream()
                    .flatMap(reading -> GroupsV2.find(groups, reading).stream())
                    .findFirst();
            if (group.isEmpty()) {
                throw RequestException.noGroup(key);
            }
            JsonAnswer.stream(ctx, GroupsV2.one(groups, group.get(), values, names), out);
        }));
    }

    public void deleteOne(Context ctx) throws InvalidParameterException {
        QueryParameters.of(ctx);
        GroupingKey key = GroupingKeyPath.parse(Requests.path(ctx), BASE, names);
        ctx.future(() -> deleted(ctx, log.delete(Requests.client(ctx), key)));
    }

    public void deleteMatching(Context ctx) throws InvalidParameterException {
        Parameters parameters =
                QueryParameters.of(ctx, SelectorParser.PARAMETER, Search.PARAMETER, DRY_RUN, EXPECTED_COUNT, ALL);
        Search search = search(parameters);
        OptionalLong expected = parameters.number(EXPECTED_COUNT, 0, Long.MAX_VALUE);
        boolean dryRun = parameters.isOn(DRY_RUN);
        boolean all = parameters.isOn(ALL);
        if (search.words().isEmpty()) {
            requireNarrow(search.selector(), all, dryRun);
        }
        if (dryRun) {
            ctx.future(() -> reads.answer(ctx, Right.DELETE, (groups, out) -> {
                Groups visible = Access.permitted(Requests.permissions(ctx, groups), groups, Right.SCRAPE);
                JsonAnswer.stream(
                        ctx,
                        GroupsV2.wouldDelete(
                                visible,
                                found(visible, search, expected),
                                visible.byKey().size() < groups.byKey().size(),
                                names),
                        out);
            }));
        } else {
            ctx.future(() -> deleted(
                    ctx,
                    search.words().isEmpty()
                            ? deleteSelected(ctx, search, expected)
                            : deleteFound(ctx, search, expected)));
        }
    }

    private static Search search(Parameters parameters) throws InvalidParameterException {
        Search matchers = new Search(SelectorParser.selector(parameters.all(SelectorParser.PARAMETER)), List.of());
        Search search = Search.of(parameters);
        if (!matchers.isEmpty() && !search.isEmpty()) {
            throw new InvalidParameterException(Search.PARAMETER, "use match or search, not both");
        }
        return search.isEmpty() ? matchers : search;
    }

    private CompletableFuture<Outcome> deleteSelected(Context ctx, Search search, OptionalLong expected) {
        return reads.find(ctx, "delete", groups -> {
                    requireSight(ctx, groups, search, expected);
                    found(groups, search, expected);
                    return Command.DeleteMatching.seenAt(groups.position().sequence(), search.selector(), expected);
                })
                .thenCompose(command -> log.append(Requests.client(ctx), command));
    }

    /** The log gets the keys, so that the meaning of words does not become a part of its format. */
    private CompletableFuture<Outcome> deleteFound(Context ctx, Search search, OptionalLong expected) {
        if (expected.isEmpty()) {
            throw new RequestException(
                            Reason.MALFORMED,
                            "words can match more than you think, so set expected_count; dry_run=true shows it")
                    .with("parameter", EXPECTED_COUNT);
        }
        return reads.find(ctx, "delete", groups -> {
                    requireSight(ctx, groups, search, expected);
                    return keysToDelete(groups, search, expected);
                })
                .thenCompose(keys -> log.append(Requests.client(ctx), new Command.DeleteGroups(keys)));
    }

    /** A count that is wrong or 0 deletes nothing and leaves no trace. So its answer must not depend on groups that the client may not scrape. */
    private static void requireSight(Context ctx, Groups deletable, Search search, OptionalLong expected) {
        Permissions client = Requests.permissions(ctx, deletable);
        if (expected.isEmpty() || !hidesAny(client, deletable)) {
            return;
        }
        if (expected.getAsLong() == 0
                || found(deletable, search, OptionalLong.empty()).size() != expected.getAsLong()) {
            throw new RequestException(
                    Reason.UNEXPECTED_COUNT,
                    "the expected count is 0, or another number of groups matches; nothing was deleted");
        }
    }

    private static boolean hidesAny(Permissions client, Groups deletable) {
        return !client.mayAll(Right.SCRAPE)
                && deletable
                                .byKey()
                                .filter(key -> !client.may(Right.SCRAPE, key))
                                .size()
                        > 0;
    }

    private List<GroupingKey> keysToDelete(Groups groups, Search search, OptionalLong expected) {
        List<Group> found = found(groups, search, expected);
        if (!adminApi && search.amountsToWipe(found, groups)) {
            throw new RequestException(
                    Reason.FORBIDDEN,
                    "the search finds all groups, and deleting them needs a node with --web.enable-admin-api");
        }
        return found.stream().map(Group::key).toList();
    }

    /** Refuses to delete everything by mistake. */
    private void requireNarrow(GroupSelector selector, boolean all, boolean dryRun) {
        if (!selector.choosesAnyJob()) {
            return;
        }
        if (!all) {
            throw new RequestException(
                            Reason.MALFORMED,
                            "the matchers " + selector + " select groups of any job; add a matcher "
                                    + "that excludes most groups, such as match=job=\"x\", or set all=true")
                    .with("parameter", SelectorParser.PARAMETER);
        }
        if (!dryRun && !adminApi) {
            throw new RequestException(
                            Reason.FORBIDDEN,
                            "the matchers " + selector + " select groups of any job, and deleting "
                                    + "them needs a node with --web.enable-admin-api; dry_run=true is allowed")
                    .with("parameter", ALL);
        }
    }

    private static List<Group> found(Groups groups, Search search, OptionalLong expected) {
        try {
            List<Group> found = search.words().isEmpty()
                    ? Selection.forCommand(search.selector()).from(groups.byKey())
                    : search.groups(groups);
            if (expected.orElse(found.size()) != found.size()) {
                throw unexpected(found.size());
            }
            return found;
        } catch (TooMuchToMatchException e) {
            throw tooMuch(e.getMessage());
        }
    }

    private static CompletableFuture<Void> deleted(Context ctx, CompletableFuture<Outcome> deletion) {
        return deletion.thenAccept(outcome -> {
            long groups = deletedBy(outcome);
            JsonAnswer.send(ctx, GroupsV2.deleted(groups, Hint.NotRestorable.in(outcome)));
        });
    }

    private static long deletedBy(Outcome outcome) {
        if (outcome instanceof Outcome.UnexpectedCount unexpected) {
            throw unexpected(unexpected.matching());
        }
        if (outcome instanceof Outcome.Accepted accepted) {
            return accepted.deletedGroups();
        }
        if (outcome instanceof Outcome.Rejected rejected) {
            throw tooMuch(rejected.reason());
        }
        throw new IllegalStateException("a deletion ended in " + outcome);
    }

    private static RequestException tooMuch(@Nullable String reason) {
        return new RequestException(Reason.MALFORMED, String.valueOf(reason))
                .with("parameter", SelectorParser.PARAMETER);
    }

    private static RequestException unexpected(long matching) {
        return new RequestException(
                        Reason.UNEXPECTED_COUNT,
                        matching + " groups match, which is not the expected count; nothing was deleted")
                .with("matching", matching);
    }
}
