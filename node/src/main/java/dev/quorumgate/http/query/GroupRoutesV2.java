package dev.quorumgate.http.query;

import dev.quorumgate.gateway.query.GroupQuery;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.query.Search;
import dev.quorumgate.http.auth.AccessControl;
import dev.quorumgate.http.json.GroupsV2;
import dev.quorumgate.http.json.JsonDocument;
import dev.quorumgate.http.push.CommandAppender;
import dev.quorumgate.http.push.GroupingKeyPath;
import dev.quorumgate.http.server.Answer;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.JsonAnswer;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.RequestException;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.select.TooMuchToMatchException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Groups;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Shows and deletes groups: one by its path, or all that match. */
public final class GroupRoutesV2 {

    /** Followed by the path of a group as behind {@code /metrics}. */
    static final String BASE = "/api/v2/groups";

    private static final String PUSH_BASE = "/metrics";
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

    /** Whether this is the path of one group. */
    static boolean matches(RequestPath path) {
        return path.isBelow(BASE) && GroupingKeyPath.matches(pushPath(path));
    }

    CompletableFuture<Void> list(Exchange exchange, RequestPath path) {
        try {
            GroupQuery query = GroupQuery.of(QueryParameters.of(exchange, GroupQuery.parameters()));
            return reads.answer(exchange, (groups, out) -> JsonAnswer.stream(exchange, list(groups, query), out));
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
    }

    private JsonDocument list(Groups groups, GroupQuery query) {
        try {
            return GroupsV2.list(groups, query, names);
        } catch (TooMuchToMatchException e) {
            throw tooMuch(e.getMessage());
        }
    }

    CompletableFuture<Void> one(Exchange exchange, RequestPath path) {
        boolean values;
        try {
            values = QueryParameters.of(exchange, "metrics").isOn("metrics");
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
        GroupingKey key = GroupingKeyPath.parse(pushPath(path), names);
        return reads.answer(exchange, (groups, out) -> {
            AccessControl.refuse(AccessControl.permissions(exchange, groups).denial(Right.SCRAPE, key));
            Optional<Group> group = key.readings().stream()
                    .flatMap(reading -> GroupsV2.find(groups, reading).stream())
                    .findFirst();
            if (group.isEmpty()) {
                throw new RequestException(404, "there is no group " + key).with("group", key.asMap());
            }
            JsonAnswer.stream(exchange, GroupsV2.one(groups, group.get(), values, names), out);
        });
    }

    CompletableFuture<Void> deleteOne(Exchange exchange, RequestPath path) {
        QueryParameters.of(exchange);
        return deleted(exchange, log.delete(exchange, GroupingKeyPath.parse(pushPath(path), names)));
    }

    CompletableFuture<Void> deleteMatching(Exchange exchange, RequestPath path) {
        Parameters parameters =
                QueryParameters.of(exchange, SelectorParser.PARAMETER, Search.PARAMETER, DRY_RUN, EXPECTED_COUNT, ALL);
        Search search;
        OptionalLong expected;
        boolean dryRun;
        boolean all;
        try {
            search = search(parameters);
            expected = parameters.number(EXPECTED_COUNT, 0, Long.MAX_VALUE);
            dryRun = parameters.isOn(DRY_RUN);
            all = parameters.isOn(ALL);
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
        if (search.words().isEmpty()) {
            requireNarrow(search.selector(), all, dryRun);
        }
        if (dryRun) {
            return reads.answer(
                    exchange,
                    Right.DELETE,
                    (groups, out) -> JsonAnswer.stream(
                            exchange, GroupsV2.wouldDelete(groups, found(groups, search, expected), names), out));
        }
        return deleted(
                exchange,
                search.words().isEmpty()
                        ? deleteSelected(exchange, search, expected)
                        : deleteFound(exchange, search, expected));
    }

    private static Search search(Parameters parameters) throws InvalidParameterException {
        Search matchers = new Search(SelectorParser.selector(parameters), List.of());
        Search search = Search.of(parameters);
        if (!matchers.isEmpty() && !search.isEmpty()) {
            throw new InvalidParameterException(Search.PARAMETER, "use match or search, not both");
        }
        return search.isEmpty() ? matchers : search;
    }

    private CompletableFuture<Outcome> deleteSelected(Exchange exchange, Search search, OptionalLong expected) {
        return reads.find(exchange, "delete", groups -> {
                    found(groups, search, expected);
                    return Command.DeleteMatching.seenIn(groups, search.selector(), expected);
                })
                .thenCompose(command -> log.append(exchange, command));
    }

    /** The log gets the keys, so that the meaning of words does not become a part of its format. */
    private CompletableFuture<Outcome> deleteFound(Exchange exchange, Search search, OptionalLong expected) {
        if (expected.isEmpty()) {
            throw new RequestException(
                            400, "words can match more than you think, so set expected_count; dry_run=true shows it")
                    .with("parameter", EXPECTED_COUNT);
        }
        return reads.find(exchange, "delete", groups -> keysToDelete(groups, search, expected))
                .thenCompose(keys -> log.append(exchange, new Command.DeleteGroups(keys)));
    }

    private List<GroupingKey> keysToDelete(Groups groups, Search search, OptionalLong expected) {
        List<Group> found = found(groups, search, expected);
        if (!adminApi && search.amountsToWipe(found, groups)) {
            throw new RequestException(
                    403, "the search finds all groups, and deleting them needs a node with --web.enable-admin-api");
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
                            400,
                            "the matchers " + selector + " select groups of any job; add a matcher "
                                    + "that excludes most groups, such as match=job=\"x\", or set all=true")
                    .with("parameter", SelectorParser.PARAMETER);
        }
        if (!dryRun && !adminApi) {
            throw new RequestException(
                            403,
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

    private static CompletableFuture<Void> deleted(Exchange exchange, CompletableFuture<Outcome> deletion) {
        return deletion.thenAccept(outcome -> {
            long groups = deletedBy(outcome);
            Answer.unchecked(() -> JsonAnswer.send(exchange, GroupsV2.deleted(groups, Hint.NotRestorable.in(outcome))));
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
        return new RequestException(400, String.valueOf(reason)).with("parameter", SelectorParser.PARAMETER);
    }

    private static RequestException unexpected(long matching) {
        return new RequestException(
                        409, matching + " groups match, which is not the expected count; nothing was deleted")
                .with("matching", matching);
    }

    private static RequestPath pushPath(RequestPath path) {
        return new RequestPath(PUSH_BASE + path.decoded().substring(BASE.length()));
    }
}
