package dev.quorumgate.gateway.delete;

import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.query.SeriesQuery;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushRules;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Deletes and restores groups and series, and retires jobs, for every protocol. Each operation checks permissions and
 * the {@link DeletionGuards}, resolves what the request selects, and submits a command to the {@link CommandAppender}.
 *
 * <p>The caller supplies a current state view, so that each port applies its own read limits. Returned futures do not
 * retain the view. A request is rejected with a {@link RequestException}, which is either thrown or fails the future.
 * Thread-safe.
 */
public final class DeletionService {
    private static final String DELETE_SERIES = "delete-series";

    private final CommandAppender appender;
    private final PushRules rules;
    private final DeletionGuards guards;
    private final LongSupplier trashBytesMax;

    /**
     * The result of a dry run: the groups that would be deleted, limited to those that the client may scrape.
     *
     * @param isPartial true if the client may delete groups that it may not scrape
     */
    public record Preview(List<Group> groups, boolean isPartial) {}

    /**
     * Creates the service.
     *
     * @param rules the push settings used to validate restored groups
     * @param adminApi true if clients other than operators may delete all groups through a search
     * @param trashBytesMax supplies the trash capacity that would apply if this node were the leader
     */
    public DeletionService(CommandAppender appender, PushRules rules, boolean adminApi, LongSupplier trashBytesMax) {
        this.appender = appender;
        this.rules = rules;
        this.guards = new DeletionGuards(adminApi);
        this.trashBytesMax = trashBytesMax;
    }

    /** Returns the trash capacity that would currently apply if this node were the leader. */
    public long trashBytesMax() {
        return trashBytesMax.getAsLong();
    }

    /**
     * Deletes one group. Because an empty label value can mean an absent label, tries each
     * {@linkplain GroupingKey#readings variant} of the key until a group is found.
     */
    public CompletableFuture<Outcome.Accepted> deleteGroup(Client client, GroupingKey key) {
        return deleteFirst(client, key.readings().iterator());
    }

    private CompletableFuture<Outcome.Accepted> deleteFirst(Client client, Iterator<GroupingKey> readings) {
        return delete(client, new Command.Delete(readings.next()))
                .thenCompose(outcome -> Hint.isGiven(Hint.NoSuchGroup.class, outcome) && readings.hasNext()
                        ? deleteFirst(client, readings)
                        : CompletableFuture.completedFuture(outcome));
    }

    public CompletableFuture<Outcome.Accepted> wipe(Client client) {
        return delete(client, new Command.Wipe());
    }

    /**
     * Runs the deletion checks that need no state view, so that a caller can reject a request before waiting for a
     * quorum.
     */
    public void check(Client client, GroupDeletion request, boolean isDryRun) {
        DeletionGuards.requireNarrow(request);
        if (!isDryRun) {
            guards.requireConfirmed(client, request);
        }
    }

    public Preview previewGroups(Client client, StateView view, GroupDeletion request) {
        check(client, request, /* isDryRun= */ true);
        Permissions permissions = client.permissions(view);
        StateView deletable = AccessControl.permitted(permissions, view, Permission.DELETE);
        StateView visible = AccessControl.permitted(permissions, deletable, Permission.SCRAPE);
        boolean isPartial = visible.byKey().size() < deletable.byKey().size();
        return new Preview(findGroups(visible, request), isPartial);
    }

    public CompletableFuture<Outcome.Accepted> deleteGroups(Client client, StateView view, GroupDeletion request) {
        check(client, request, /* isDryRun= */ false);
        StateView deletable = DeletionGuards.deletable(client, view, "delete");
        DeletionGuards.requireSight(client, deletable, request);
        List<Group> found = findGroups(deletable, request);
        guards.refuseWipeBySearch(client, deletable, request.search(), found);
        return delete(client, request.command(view, found));
    }

    private static List<Group> findGroups(StateView view, GroupDeletion request) {
        List<Group> found = request.find(view);
        DeletionGuards.requireCount(request.expectedCount(), found.size(), "groups");
        return found;
    }

    private CompletableFuture<Outcome.Accepted> delete(Client client, Command command) {
        return appender.append(client, command).thenApply(outcome -> {
            if (outcome instanceof Outcome.UnexpectedCount unexpected) {
                throw DeletionGuards.unexpectedCount(unexpected.matching(), "groups");
            }
            if (outcome instanceof Outcome.Rejected rejected) {
                throw RequestException.invalid(SelectorParser.PARAMETER, rejected.reason());
            }
            return (Outcome.Accepted) outcome;
        });
    }

    public Retirement.Preview previewRetirement(Client client, StateView view, Retirement request) {
        Permissions permissions = client.permissions(view);
        StateView deletable = AccessControl.permitted(permissions, view, Permission.DELETE);
        AccessControl.refuse(permissions.denialForAny(Permission.SCRAPE));
        RetiredKeys found = new RetiredKeys(request, view, permissions);
        List<GroupingKey> keys = found.visible();
        if (keys.isEmpty()) {
            AccessControl.refuse(found.denial());
            throw found.notFound();
        }
        DeletionGuards.requireCount(request.expectedCount(), keys.size(), "groups");
        return new Retirement.Preview(keys, DeletionGuards.hidesAny(permissions, deletable), found.warnings());
    }

    /**
     * Moves all stored data of a job or check to the trash. The leader rejects the command until every member supports
     * it.
     *
     * @param laterView reads the state view after the deletion, because the deletion ID is recorded only in the trash
     */
    public CompletableFuture<Retirement.Done> retire(
            Client client, StateView view, Retirement request, Supplier<CompletableFuture<StateView>> laterView) {
        Permissions permissions = client.permissions(view);
        RetiredKeys found = new RetiredKeys(request, view, permissions);
        List<GroupingKey> keys = found.deletable();
        if (keys.isEmpty()) {
            DeletionGuards.refuseAndAudit(
                    client,
                    permissions.denialForAny(Permission.DELETE).or(found::denial),
                    "retire",
                    client.request().query());
        }
        if (request.expectedCount()
                .isPresent()) { // a wrong count is not audited, so it must reveal no more than a dry run
            previewRetirement(client, view, request);
        }
        if (keys.isEmpty()) {
            throw found.notFound();
        }
        List<String> warnings = found.warnings();
        long seenSequence = view.position().sequence();
        return delete(client, Command.DeleteGroups.retiring(keys))
                .thenCompose(deleted -> laterView
                        .get()
                        .handleAsync(
                                (after, failure) -> new Retirement.Done(
                                        deleted.deletedGroups(),
                                        Hint.NotRestorable.in(deleted),
                                        failure == null ? deletionOf(keys, after, seenSequence) : OptionalLong.empty(),
                                        warnings),
                                client.executor()));
    }

    /**
     * Counts the groups whose deletion would evict an earlier version from the trash, which keeps only one version per
     * group.
     */
    public static long displacedBy(List<Group> groups, StateView view) {
        long nowNanos = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
        return groups.stream()
                .filter(Group::wasPushed)
                .flatMap(group ->
                        Stream.ofNullable(view.history().trash().byKey().get(group.key())))
                .filter(earlier -> earlier.group().wasPushed() && !earlier.isExpired(nowNanos))
                .count();
    }

    /**
     * Returns the ID of the first deletion after {@code seenSequence} that moved any of the given groups to the trash.
     */
    public static OptionalLong deletionOf(List<GroupingKey> keys, StateView view, long seenSequence) {
        return keys.stream()
                .flatMap(key -> Stream.ofNullable(view.history().trash().byKey().get(key)))
                .mapToLong(DeletedGroup::deletion)
                .filter(id -> id > seenSequence)
                .min();
    }

    public SeriesQuery.Found previewSeries(
            Client client, StateView view, SeriesQuery query, OptionalLong expectedCount) {
        Permissions permissions = client.permissions(view);
        StateView deletable = AccessControl.permitted(permissions, view, Permission.DELETE);
        AccessControl.refuse(permissions.denial(Permission.DELETE, query.key()));
        AccessControl.refuse(permissions.denial(Permission.SCRAPE, query.key()));
        return findSeries(deletable, query, expectedCount);
    }

    /** Estimates how many of the matched series would not fit in the trash if they were deleted. */
    public long notRestorable(SeriesQuery.Found found) {
        long excess = found.bytes() - trashBytesMax.getAsLong();
        return excess > 0 ? (long) Math.ceil((double) found.count() * excess / found.bytes()) : 0;
    }

    public CompletableFuture<Outcome.SeriesChanged> deleteSeries(
            Client client, StateView view, SeriesQuery query, OptionalLong expectedCount) {
        Permissions permissions = client.permissions(view);
        StateView deletable = DeletionGuards.deletable(client, view, DELETE_SERIES);
        DeletionGuards.refuseAndAudit(
                client, permissions.denial(Permission.DELETE, query.key()), DELETE_SERIES, query.toString());
        if (expectedCount.isPresent()) { // a wrong count would reveal series without being audited
            AccessControl.refuse(permissions.denial(Permission.SCRAPE, query.key()));
        }
        SeriesQuery.Found found = findSeries(deletable, query, expectedCount);
        if (found.count() == 0) {
            return CompletableFuture.completedFuture(new Outcome.SeriesChanged(0, 0, 0));
        }
        return appender.append(client, found.deletion()).thenApply(outcome -> {
            if (outcome instanceof Outcome.SeriesChanged deleted) {
                return deleted;
            }
            throw RequestException.of(Outcome.Rejected.in(outcome).orElseThrow());
        });
    }

    private static SeriesQuery.Found findSeries(StateView view, SeriesQuery query, OptionalLong expectedCount) {
        try {
            SeriesQuery.Found found = query.find(view).orElseThrow(() -> RequestException.noGroup(query.key()));
            DeletionGuards.requireCount(expectedCount, found.count(), "series");
            return found;
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
    }

    /** Returns the restorable groups and series in the trash that match the query. */
    public static TrashQuery.Found findInTrash(StateView view, TrashQuery query) {
        try {
            return query.find(view, Instant.now());
        } catch (SelectorTooExpensiveException e) {
            throw RequestException.invalid(SearchQuery.PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    public CompletableFuture<TrashRestore> restore(Client client, StateView view, TrashQuery query) {
        TrashQuery.Found found = findInTrash(DeletionGuards.deletable(client, view, "restore"), query);
        return TrashRestore.run(found, rules, command -> appender.append(client, command));
    }
}
