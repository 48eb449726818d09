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
 * Deletes and restores groups and series, and retires jobs, for every protocol. It checks the rights and the {@link DeletionGuards}, finds what a request
 * selects, and has the {@link CommandAppender} carry out the command.
 *
 * <p>The caller supplies a current view, so each port keeps its own limits on reads. No future refers to that view. A method refuses a request
 * with {@link RequestException}, which it throws or puts in its future. Thread-safe.
 */
public final class DeletionService {
    private static final String DELETE_SERIES = "delete-series";

    private final CommandAppender appender;
    private final PushRules rules;
    private final DeletionGuards guards;
    private final LongSupplier trashBytesMax;

    /**
     * The groups that a deletion would remove, as far as the client may see them.
     *
     * @param isPartial whether the client may delete groups that it may not scrape
     */
    public record Preview(List<Group> groups, boolean isPartial) {}

    /**
     * @param rules what restored groups are checked against
     * @param adminApi whether clients other than operators may delete all groups by a search
     * @param trashBytesMax the room that the trash would have now if this node were the leader
     */
    public DeletionService(CommandAppender appender, PushRules rules, boolean adminApi, LongSupplier trashBytesMax) {
        this.appender = appender;
        this.rules = rules;
        this.guards = new DeletionGuards(adminApi);
        this.trashBytesMax = trashBytesMax;
    }

    /** The room that the trash would have now if this node were the leader. */
    public long trashBytesMax() {
        return trashBytesMax.getAsLong();
    }

    /** Deletes the group that a key means: the first of its {@linkplain GroupingKey#readings readings} that exists. */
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

    /** Runs the checks that need no view. A caller can use it to refuse a request before it waits for a majority. */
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
     * Moves all that is known about a job or a check to the trash. The leader refuses that while a member cannot read the command.
     *
     * @param laterView reads the view afterwards, because only the trash knows the id of the deletion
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
                .isPresent()) { // a wrong count leaves no trace, so it must reveal no more than a dry run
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

    /** Counts the groups with an earlier version in the trash, which has room for only one version of each. */
    public static long displacedBy(List<Group> groups, StateView view) {
        long nowNanos = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
        return groups.stream()
                .filter(Group::wasPushed)
                .flatMap(group ->
                        Stream.ofNullable(view.history().trash().byKey().get(group.key())))
                .filter(earlier -> earlier.group().wasPushed() && !earlier.isExpired(nowNanos))
                .count();
    }

    /** Returns the id of the first deletion after a sequence number that has moved one of these groups to the trash. */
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

    /** Estimates for how many of these series the trash has no room. */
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
        if (expectedCount.isPresent()) { // a wrong count would reveal series, and leave no trace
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

    /** Lists the groups and series that can be restored from the trash of a view. */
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
