package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.GroupScan;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Backlog;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Applies a command that deletes or expires groups. A command that exceeds its log entry's work limit pauses, and
 * continues in later entries. Single-use.
 */
final class DeletionExecutor {
    private static final long FORGET_STEPS = 40;

    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;
    private final EntryWorkLimiter work;
    private final RunRetention runRetention;

    /** The command's result so far. Its ID identifies the deletion in the trash. */
    private Backlog.Result result;

    DeletionExecutor(EntryContext entry, Caller caller) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.work = entry.workMeter();
        this.runRetention = new RunRetention(entry);
        this.result = new Backlog.Result(caller.sequence(), 0, 0);
    }

    Outcome deleteGroup(GroupingKey key) {
        Group group = delta.group(key);
        runRetention.onDeletedByPath(key, group, caller.permissions());
        return group == null
                ? new Outcome.Accepted(0, Optional.of(new Hint.NoSuchGroup(countDeletableGroupsInJob(key))))
                : deleteInOneEntry(List.of(group));
    }

    private int countDeletableGroupsInJob(GroupingKey key) {
        List<GroupingKey> permitted = new ArrayList<>();
        int[] visited = {0};
        delta.byKey().visitFrom(GroupingKey.ofJob(key.job()), (groupKey, group) -> {
            if (!groupKey.job().equals(key.job()) || work.hasUsedUnits(EntryWorkLimiter.SLICE_UNITS)) {
                return false;
            }
            work.spendExempt(1, 0);
            if (caller.permissions().isAllowed(Permission.DELETE, groupKey)) {
                permitted.add(groupKey);
            }
            return ++visited[0] < Hint.NoSuchGroup.GROUPS_OF_JOB_MAX;
        });
        return permitted.size();
    }

    Outcome deleteByKeys(Command.DeleteGroups command) {
        boolean isContinued = entry.format().supportsMultiEntryDeletion()
                && command.deletionId().isPresent();
        result = new Backlog.Result(isContinued ? command.deletionId().getAsLong() : caller.sequence(), 0, 0);
        int done = 0;
        for (; done < command.keys().size() && !work.hasUsedUnits(workLimit(isContinued)); done++) {
            GroupingKey key = command.keys().get(done);
            Optional<String> denial = caller.permissions().checkForGroup(Permission.DELETE, key);
            if (denial.isPresent()) {
                return Outcome.Rejected.permissionDenied(denial.get());
            }
            switch (command.purpose()) {
                case DELETE -> deleteUnlessPushedSince(key);
                case RETIRE -> retire(key);
                case FORGET -> removeTombstone(key);
            }
        }
        enforceTrashLimit(0);
        boolean isUnfinished = entry.format().supportsMultiEntryDeletion()
                && (command.hasMore() || done < command.keys().size());
        return isUnfinished ? new Outcome.Unfinished(result.id(), done, result.toOutcome()) : result.toOutcome();
    }

    Outcome wipe() {
        if (entry.format().removesHistoryOnWipe()) {
            runRetention.onWiped(result.id());
            return startDeletion(GroupSelector.ALL, Permissions.ALL, caller.sequence());
        }
        List<Group> groups = new ArrayList<>(delta.byKey().size());
        delta.byKey().forEachEntry((key, group) -> groups.add(group));
        return deleteInOneEntry(groups);
    }

    Outcome deleteMatching(Command.DeleteMatching command) {
        if (!entry.format().supportsMultiEntryDeletion()
                || command.seenSequence().isEmpty()) {
            return deleteMatchingInOneEntry(command);
        }
        long seenSequence = command.seenSequence().getAsLong();
        OptionalLong matchCount = command.expectedCount().isPresent()
                ? countMatching(command.selector(), seenSequence)
                : OptionalLong.empty();
        return matchCount.isPresent() && !matchCount.equals(command.expectedCount())
                ? new Outcome.UnexpectedCount(matchCount.getAsLong())
                : startDeletion(command.selector(), caller.permissions(), seenSequence);
    }

    /**
     * Returns the number of matching groups, or empty if counting exceeds the work limit. The count is optional because
     * the receiving node has just checked it.
     */
    private OptionalLong countMatching(GroupSelector selector, long seenSequence) {
        long[] count = {0};
        Optional<GroupingKey> resumeKey = new GroupScan(delta, EntryWorkLimiter.SLICE_UNITS)
                .run(
                        selector,
                        GroupScan.FIRST_KEY,
                        group -> group.createdSequence() <= seenSequence,
                        group -> count[0] += caller.permissions().isAllowed(Permission.DELETE, group.key()) ? 1 : 0);
        return resumeKey.isPresent() ? OptionalLong.empty() : OptionalLong.of(count[0]);
    }

    /** Deletes all matching groups within one log entry, as the entries of earlier versions require. */
    private Outcome deleteMatchingInOneEntry(Command.DeleteMatching command) {
        List<Group> matching;
        try {
            matching = new Selection(command.selector(), command.stepsMax())
                    .selectFrom(delta.byKey()).stream()
                            .filter(group -> caller.permissions().isAllowed(Permission.DELETE, group.key()))
                            .toList();
        } catch (SelectorTooExpensiveException e) {
            return new Outcome.Rejected(Outcome.Cause.LIMIT, Reason.ofPublic(String.valueOf(e.getMessage())), 0);
        }
        return command.expectedCount().orElse(matching.size()) == matching.size()
                ? deleteInOneEntry(matching)
                : new Outcome.UnexpectedCount(matching.size());
    }

    private Outcome deleteInOneEntry(List<Group> groups) {
        if (!entry.format().supportsMultiEntryDeletion()
                && groups.size() == delta.byKey().size()) {
            groups.forEach(this::moveToTrash);
            delta.clear();
        } else {
            groups.forEach(this::trashAndRemove);
        }
        enforceTrashLimit(0);
        return result.toOutcome();
    }

    private Outcome startDeletion(GroupSelector selector, Permissions permissions, long seenSequence) {
        if (delta.backlog().deletions().size() >= Backlog.DELETIONS_MAX) {
            return new Outcome.Deferred();
        }
        Backlog.Deletion deletion = new Backlog.Deletion(
                selector, permissions.selectors(Permission.DELETE), seenSequence, GroupScan.FIRST_KEY, result);
        return advanceDeletion(deletion, workLimit(false))
                .map(this::saveToBacklog)
                .orElseGet(() -> result.toOutcome());
    }

    Outcome resume(Backlog.Deletion deletion) {
        Optional<Backlog.Deletion> remainder = advanceDeletion(deletion, workLimit(true));
        if (remainder.isPresent()) {
            return saveToBacklog(remainder.get());
        }
        delta.setBacklog(delta.backlog().complete(result));
        return result.toOutcome();
    }

    private Outcome saveToBacklog(Backlog.Deletion remainder) {
        delta.setBacklog(delta.backlog().with(remainder));
        return Outcome.Unfinished.pausedInBacklog(remainder.id());
    }

    /**
     * Deletes groups until the work limit is reached. Returns the remainder of the deletion, or empty if it is
     * complete.
     */
    private Optional<Backlog.Deletion> advanceDeletion(Backlog.Deletion deletion, long pauseAtSteps) {
        result = deletion.partialResult();
        Permissions permissions =
                Permissions.of(Permission.DELETE, deletion.permitted()).with(delta.matcher());
        Optional<GroupingKey> next = new GroupScan(delta, pauseAtSteps)
                .run(
                        deletion.selector(),
                        deletion.nextKey(),
                        group -> group.createdSequence() <= deletion.seenSequence()
                                && group.pushSequence() <= deletion.id(),
                        group -> {
                            if (permissions.isAllowed(Permission.DELETE, group.key())) {
                                deleteInBulk(group, Optional.of(deletion.selector()), permissions);
                            }
                        });
        enforceTrashLimit(deletion.partialResult().deletedGroups());
        return next.map(key ->
                new Backlog.Deletion(deletion.selector(), deletion.permitted(), deletion.seenSequence(), key, result));
    }

    /**
     * Returns the number of work units after which a deletion pauses. The first entry gets the largest budget, so that
     * most deletions complete within it.
     */
    private static long workLimit(boolean isContinued) {
        return isContinued
                ? EntryWorkLimiter.SLICE_UNITS
                : EntryWorkLimiter.COMMAND_UNITS - EntryWorkLimiter.SLICE_UNITS / 2;
    }

    Outcome expire(Command.Expire command) {
        if (delta.rules().document().shortestExpiry().isPresent()
                && delta.rules().clock().nowNanos() == command.clockNanos()) {
            delta.advanceExpiryClock(command.elapsedNanos());
        }
        long alreadyExpired = 0;
        int done = 0;
        for (; done < command.keys().size() && !work.hasUsedUnits(EntryWorkLimiter.SLICE_UNITS); done++) {
            GroupingKey key = command.keys().get(done);
            Group group = delta.group(key);
            // If a key occurs twice, its first expiry has restarted its TTL.
            if (group != null && delta.rules().isExpiryDue(group, delta.matcher())) {
                alreadyExpired += group.isExpired() ? 1 : 0;
                expireGroup(runRetention.withLatestResults(group));
            }
        }
        enforceTrashLimit(0);
        Outcome outcome = Outcome.Accepted.ofDeletion(result.deletedGroups() + alreadyExpired, result.notRestorable());
        return done < command.keys().size() ? new Outcome.Unfinished(caller.sequence(), done, outcome) : outcome;
    }

    private void expireGroup(Group group) {
        if (!group.isExpired()) {
            moveToTrash(group);
        }
        Rule.Expiry expiry =
                delta.rules().document().expiryOf(group.key(), delta.matcher()).orElseThrow();
        if (group.wasPushed() && !expiry.keepPushTime().isZero()) {
            delta.expire(group, delta.rules().renewalTimeNanos());
        } else {
            delta.remove(Objects.requireNonNull(delta.group(group.key())));
            entry.history().onGroupRemoved(group.key());
            entry.history().addTombstone(group.toBuilder().markExpired().build());
        }
    }

    private void deleteUnlessPushedSince(GroupingKey key) {
        Group group = delta.group(key);
        if (group != null && group.pushSequence() <= result.id()) {
            deleteInBulk(group, Optional.empty(), caller.permissions());
        }
    }

    private void deleteInBulk(Group group, Optional<GroupSelector> selector, Permissions permissions) {
        boolean keepsRuns = runRetention.keepRunsOfBulkDeleted(group, selector);
        trashAndRemove(group);
        runRetention.onBulkDeleted(group.key(), keepsRuns, selector, permissions, result.id());
    }

    private void retire(GroupingKey key) {
        Group stored = delta.group(key);
        RunRetention.RetiredGroup retired = runRetention.prepareRetirement(key, stored);
        if (retired != null && retired.group().pushSequence() <= result.id()) {
            addToTrash(retired.group(), retired.undoState());
            if (stored != null) {
                delta.remove(stored);
            }
            runRetention.onRetired(key, retired.undoState());
        }
    }

    private void removeTombstone(GroupingKey key) {
        Group tombstone = entry.history().findTombstone(key);
        work.spendExempt(FORGET_STEPS, 0);
        if (tombstone != null && tombstone.pushSequence() <= result.id()) {
            entry.history().removeTombstone(key);
        }
    }

    private void trashAndRemove(Group group) {
        moveToTrash(group);
        delta.remove(group);
    }

    private void moveToTrash(Group group) {
        addToTrash(group, runRetention.jobSettingsForUndo(group));
    }

    private void addToTrash(Group group, DeletedGroup.UndoState undoState) {
        entry.history().recordDeletion(group.key());
        if (group.isRenamed()) {
            entry.history().recordDeletion(Totals.withDefaultInstance(group.key())); // imports use the original key
        }
        result = result.plusDeletedGroup(entry.trash().add(group, undoState, result.id()));
    }

    /** Enforces the trash size limit, if the command has now deleted more than {@code deletedBefore} groups. */
    private void enforceTrashLimit(long deletedBefore) {
        if (result.deletedGroups() > deletedBefore) {
            entry.trash().shrink();
        }
    }
}
