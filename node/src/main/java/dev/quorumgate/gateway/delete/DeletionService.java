package dev.quorumgate.gateway.delete;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.query.SeriesQuery;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Deletes and restores groups and series, and retires and pauses jobs, for every protocol. Each operation checks
 * permissions and the {@link DeletionGuards}, resolves what the request selects, and submits a command to the
 * {@link CommandAppender}.
 *
 * <p>The caller supplies a current state view, so that each port applies its own read limits. Returned futures do not
 * retain the view. A request is rejected with a {@link RequestException}, which is either thrown or fails the future.
 * Thread-safe.
 */
public final class DeletionService {
    private static final String DELETE_SERIES = "delete-series";
    private static final String UNREADABLE = "this message is hidden, because you may not read all selected groups";

    private final CommandAppender appender;
    private final JobEvaluators evaluators;
    private final PushPolicy rules;
    private final DeletionGuards guards;
    private final LongSupplier trashBytesMax;
    private final InstantSource clock;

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
     * @param adminApiEnabled true if clients other than operators may delete all groups through a search
     * @param trashBytesMax supplies the trash capacity that would apply if this node were the leader
     * @param clock the cluster's time, which decides what the trash still holds
     */
    public DeletionService(
            CommandAppender appender,
            JobEvaluators evaluators,
            PushPolicy rules,
            boolean adminApiEnabled,
            LongSupplier trashBytesMax,
            InstantSource clock) {
        this.appender = appender;
        this.evaluators = evaluators;
        this.rules = rules;
        this.guards = new DeletionGuards(adminApiEnabled);
        this.trashBytesMax = trashBytesMax;
        this.clock = clock;
    }

    /** Returns the trash capacity that would currently apply if this node were the leader. */
    public long trashBytesMax() {
        return trashBytesMax.getAsLong();
    }

    /**
     * Deletes one group. Because an empty label value can mean an absent label, tries each
     * {@linkplain GroupingKey#lookupCandidates variant} of the key until a group is found.
     */
    public CompletableFuture<Outcome.Accepted> deleteGroup(Client client, GroupingKey key) {
        return deleteFirstExisting(client, key.lookupCandidates().iterator());
    }

    private CompletableFuture<Outcome.Accepted> deleteFirstExisting(
            Client client, Iterator<GroupingKey> candidateKeys) {
        return delete(client, new Command.Delete(candidateKeys.next()))
                .thenCompose(outcome -> Hint.isPresentIn(Hint.NoSuchGroup.class, outcome) && candidateKeys.hasNext()
                        ? deleteFirstExisting(client, candidateKeys)
                        : CompletableFuture.completedFuture(outcome));
    }

    public CompletableFuture<Outcome.Accepted> wipe(Client client) {
        return delete(client, new Command.Wipe());
    }

    /**
     * Runs the deletion checks that need no state view, so that a caller can reject a request before waiting for a
     * quorum.
     */
    public void validateRequest(Client client, GroupDeletion request, boolean isDryRun) {
        DeletionGuards.requireNarrowSelector(request);
        if (!isDryRun) {
            guards.requireConfirmed(client, request);
        }
    }

    public Preview previewGroupDeletion(Client client, StateView view, GroupDeletion request) {
        validateRequest(client, request, /* isDryRun= */ true);
        Permissions permissions = client.permissions(view);
        StateView deletable = AccessControl.filterByPermission(permissions, view, Permission.DELETE);
        StateView visible = AccessControl.filterByPermission(permissions, deletable, Permission.SCRAPE);
        boolean isPartial = visible.byKey().size() < deletable.byKey().size();
        return new Preview(findGroups(visible, request), isPartial);
    }

    public CompletableFuture<Outcome.Accepted> deleteGroups(Client client, StateView view, GroupDeletion request) {
        validateRequest(client, request, /* isDryRun= */ false);
        StateView deletable = DeletionGuards.filterDeletable(client, view, "delete");
        DeletionGuards.preventCountDisclosure(client, deletable, request);
        List<Group> matches = findGroups(deletable, request);
        guards.rejectWipeBySearch(client, deletable, request.search(), matches);
        return delete(client, request.toCommand(view, matches));
    }

    private static List<Group> findGroups(StateView view, GroupDeletion request) {
        List<Group> matches = request.findMatchingGroups(view);
        DeletionGuards.requireExpectedCount(request.expectedCount(), matches.size(), "groups");
        return matches;
    }

    private CompletableFuture<Outcome.Accepted> delete(Client client, Command command) {
        return appender.append(client, command).thenApply(outcome -> {
            if (outcome instanceof Outcome.UnexpectedCount unexpected) {
                throw DeletionGuards.countMismatchError(unexpected.matchCount(), "groups");
            }
            if (outcome instanceof Outcome.Rejected rejected) {
                throw RequestException.invalidParameter(
                        SelectorParser.PARAMETER, rejected.reason().text());
            }
            return (Outcome.Accepted) outcome;
        });
    }

    public Retirement.Preview previewRetirement(Client client, StateView view, Retirement request) {
        Permissions permissions = client.permissions(view);
        StateView deletable = AccessControl.filterByPermission(permissions, view, Permission.DELETE);
        AccessControl.rejectIfDenied(permissions.checkForAnyGroup(Permission.SCRAPE));
        RetirementSelection selection = new RetirementSelection(request, view, permissions, evaluators);
        List<GroupingKey> keys = selection.visibleKeys();
        if (keys.isEmpty()) {
            AccessControl.rejectIfDenied(selection.findPermissionError());
            throw selection.notFoundError();
        }
        DeletionGuards.requireExpectedCount(request.expectedCount(), keys.size(), "groups");
        return new Retirement.Preview(
                keys, DeletionGuards.hasUnreadableGroups(permissions, deletable), selection.collectWarnings());
    }

    /**
     * Moves all stored data of a job or check to the trash. The leader rejects the command until every member supports
     * it.
     *
     * @param viewReader reads the state view after the deletion, because the deletion ID is recorded only in the trash
     */
    public CompletableFuture<Retirement.Result> retire(
            Client client, StateView view, Retirement request, Supplier<CompletableFuture<StateView>> viewReader) {
        Permissions permissions = client.permissions(view);
        RetirementSelection selection = new RetirementSelection(request, view, permissions, evaluators);
        List<GroupingKey> keys = selection.deletableKeys();
        if (keys.isEmpty()) {
            DeletionGuards.auditAndRejectIfDenied(
                    client,
                    permissions.checkForAnyGroup(Permission.DELETE).or(selection::findPermissionError),
                    "retire",
                    client.request().query());
        }
        if (request.expectedCount()
                .isPresent()) { // a wrong count is not audited, so it must reveal no more than a dry run
            previewRetirement(client, view, request);
        }
        if (keys.isEmpty()) {
            throw selection.notFoundError();
        }
        List<String> warnings = selection.collectWarnings();
        long seenSequence = view.position().sequence();
        return delete(client, Command.DeleteGroups.forRetirement(keys))
                .thenCompose(deleted -> viewReader
                        .get()
                        .handleAsync(
                                (updatedView, failure) -> new Retirement.Result(
                                        deleted.deletedGroups(),
                                        Hint.NotRestorable.countIn(deleted),
                                        failure == null
                                                ? findDeletionId(keys, updatedView, seenSequence)
                                                : OptionalLong.empty(),
                                        warnings),
                                client.executor()));
    }

    /** Pauses or resumes a job or check. */
    public CompletableFuture<PauseRequest.Result> pause(Client client, StateView view, PauseRequest request) {
        PauseSelection selection = new PauseSelection(request, client, view, evaluators, clock.instant());
        // An applied entry proves that all members read its format.
        if (view.logFormat() < LogFormat.FAIR_SHARES) {
            throw new RequestException(
                    RefusalReason.NOT_UPGRADED,
                    "pauses need version 0.8.0 or later on all members; 'quorumgate status' shows their versions");
        }
        return appender.append(client, selection.toCommand()).thenApply(outcome -> {
            if (outcome instanceof Outcome.Rejected rejected) {
                throw new RequestException(RefusalReason.RULE_LIMIT, rejected.reason());
            }
            return selection.toResult();
        });
    }

    /**
     * Counts the groups whose deletion would evict an earlier version from the trash, which keeps only one version of
     * a group without totals.
     */
    public static long countTrashEvictions(List<Group> groups, StateView view) {
        long nowNanos = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
        return groups.stream()
                .filter(Group::wasPushed)
                .flatMap(group ->
                        Stream.ofNullable(view.history().trash().byKey().get(group.key())))
                .filter(trashed -> trashed.group().wasPushed() && !trashed.isExpired(nowNanos))
                .filter(trashed -> !trashed.group().isAggregated(view.rules().document()))
                .count();
    }

    /**
     * Returns the ID of the first deletion after {@code seenSequence} that moved any of the given groups to the trash.
     */
    public static OptionalLong findDeletionId(List<GroupingKey> keys, StateView view, long seenSequence) {
        return keys.stream()
                .flatMap(key -> Stream.ofNullable(view.history().trash().byKey().get(key)))
                .mapToLong(DeletedGroup::deletion)
                .filter(id -> id > seenSequence)
                .min();
    }

    public SeriesQuery.Result previewSeriesDeletion(
            Client client, StateView view, SeriesQuery query, OptionalLong expectedCount) {
        Permissions permissions = client.permissions(view);
        StateView deletable = AccessControl.filterByPermission(permissions, view, Permission.DELETE);
        AccessControl.rejectIfDenied(permissions.checkForGroup(Permission.DELETE, query.key()));
        AccessControl.rejectIfDenied(permissions.checkForGroup(Permission.SCRAPE, query.key()));
        return findSeries(deletable, query, expectedCount);
    }

    /** Estimates how many of the matched series would not fit in the trash if they were deleted. */
    public long estimateUnrestorableSeries(SeriesQuery.Result matches) {
        long excessBytes = matches.bytes() - trashBytesMax.getAsLong();
        return excessBytes > 0 ? (long) Math.ceil((double) matches.count() * excessBytes / matches.bytes()) : 0;
    }

    public CompletableFuture<Outcome.SeriesChanged> deleteSeries(
            Client client, StateView view, SeriesQuery query, OptionalLong expectedCount) {
        Permissions permissions = client.permissions(view);
        StateView deletable = DeletionGuards.filterDeletable(client, view, DELETE_SERIES);
        DeletionGuards.auditAndRejectIfDenied(
                client, permissions.checkForGroup(Permission.DELETE, query.key()), DELETE_SERIES, query.toString());
        if (expectedCount.isPresent()) { // a wrong count would reveal series without being audited
            AccessControl.rejectIfDenied(permissions.checkForGroup(Permission.SCRAPE, query.key()));
        }
        SeriesQuery.Result matches = findSeries(deletable, query, expectedCount);
        if (matches.count() == 0) {
            return CompletableFuture.completedFuture(new Outcome.SeriesChanged(0, 0, 0));
        }
        return appender.append(client, matches.deleteCommand()).thenApply(outcome -> {
            if (outcome instanceof Outcome.SeriesChanged deleted) {
                return deleted;
            }
            throw RequestException.of(Outcome.Rejected.from(outcome).orElseThrow())
                    .redact(new Redactor(permissions));
        });
    }

    private static SeriesQuery.Result findSeries(StateView view, SeriesQuery query, OptionalLong expectedCount) {
        try {
            SeriesQuery.Result matches =
                    query.find(view).orElseThrow(() -> RequestException.groupNotFound(query.key()));
            DeletionGuards.requireExpectedCount(expectedCount, matches.count(), "series");
            return matches;
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
    }

    /** Returns the restorable groups and series in the trash that match the query. */
    public TrashQuery.Result findInTrash(StateView view, TrashQuery query) {
        try {
            return query.find(view, clock.instant());
        } catch (SelectorTooExpensiveException e) {
            throw RequestException.invalidParameter(SearchQuery.PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    public CompletableFuture<TrashRestore> restore(Client client, StateView view, TrashQuery query) {
        TrashQuery.Result matches = findInTrash(DeletionGuards.filterDeletable(client, view, "restore"), query);
        Permissions permissions = client.permissions(view);
        // The messages name groups and metrics of the selection, which a client may restore without being able to read.
        boolean isReadable = permissions.isAllowedForAll(Permission.SCRAPE)
                || Stream.concat(
                                matches.groupKeys().stream(),
                                matches.seriesDeletions().stream().map(TrashQuery.SeriesDeletion::group))
                        .allMatch(key -> permissions.isAllowed(Permission.SCRAPE, key));
        Redactor redactor = new Redactor(permissions);
        return TrashRestore.run(matches, rules, command -> appender.append(client, command))
                .thenApply(result -> result.withMessages(message -> isReadable || message.isEmpty()
                        ? redactor.redactResponse(message)
                        : Reason.ofPublic(UNREADABLE)));
    }
}
