package dev.quorumgate.state.apply;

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
import dev.quorumgate.state.view.EntryWorkMeter;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.LastSuccess;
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
    private final EntryWorkMeter work;
    private final RunRetention runs;

    /** The command's result so far. Its ID identifies the deletion in the trash. */
    private Backlog.Result result;

    DeletionExecutor(EntryContext entry, Caller caller) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.work = entry.work();
        this.runs = new RunRetention(entry);
        this.result = new Backlog.Result(caller.sequence(), 0, 0);
    }

    Outcome one(GroupingKey key) {
        Group group = delta.group(key);
        runs.deletedByPath(key, group, caller.permissions());
        return group == null
                ? new Outcome.Accepted(0, Optional.of(new Hint.NoSuchGroup(groupsOfJobOf(key))))
                : atOnce(List.of(group));
    }

    private int groupsOfJobOf(GroupingKey key) {
        List<GroupingKey> permitted = new ArrayList<>();
        int[] seen = {0};
        delta.byKey().visitFrom(GroupingKey.ofJob(key.job()), (each, group) -> {
            if (!each.job().equals(key.job()) || work.hasUsed(EntryWorkMeter.SLICE_STEPS)) {
                return false;
            }
            work.spendExcused(1, 0);
            if (caller.permissions().may(Permission.DELETE, each)) {
                permitted.add(each);
            }
            return ++seen[0] < Hint.NoSuchGroup.GROUPS_OF_JOB_MAX;
        });
        return permitted.size();
    }

    Outcome byKeys(Command.DeleteGroups command) {
        boolean isContinued =
                entry.format().deletesInSteps() && command.deletion().isPresent();
        result = new Backlog.Result(isContinued ? command.deletion().getAsLong() : caller.sequence(), 0, 0);
        int done = 0;
        for (; done < command.keys().size() && !work.hasUsed(pauseAt(isContinued)); done++) {
            GroupingKey key = command.keys().get(done);
            Optional<String> denial = caller.permissions().denial(Permission.DELETE, key);
            if (denial.isPresent()) {
                return Outcome.Rejected.denied(denial.get());
            }
            switch (command.purpose()) {
                case DELETE -> delete(key);
                case RETIRE -> retire(key);
                case FORGET -> forget(key);
            }
        }
        makeRoomInTrash(0);
        boolean isUnfinished = entry.format().deletesInSteps()
                && (command.hasMore() || done < command.keys().size());
        return isUnfinished ? new Outcome.Unfinished(result.id(), done, result.outcome()) : result.outcome();
    }

    Outcome wipe() {
        if (entry.format().deletesInSteps()) {
            runs.wiped(result.id());
            return begin(GroupSelector.ALL, Permissions.ALL, caller.sequence());
        }
        List<Group> all = new ArrayList<>(delta.byKey().size());
        delta.byKey().forEachEntry((key, group) -> all.add(group));
        return atOnce(all);
    }

    Outcome matching(Command.DeleteMatching command) {
        if (!entry.format().deletesInSteps() || command.seenSequence().isEmpty()) {
            return matchingAtOnce(command);
        }
        long seenSequence = command.seenSequence().getAsLong();
        OptionalLong matching =
                command.expectedCount().isPresent() ? count(command.selector(), seenSequence) : OptionalLong.empty();
        return matching.isPresent() && !matching.equals(command.expectedCount())
                ? new Outcome.UnexpectedCount(matching.getAsLong())
                : begin(command.selector(), caller.permissions(), seenSequence);
    }

    /**
     * Returns the number of matching groups, or empty if counting exceeds the work limit. The count is optional because
     * the receiving node has just checked it.
     */
    private OptionalLong count(GroupSelector selector, long seenSequence) {
        long[] count = {0};
        Optional<GroupingKey> paused = new GroupScan(delta, EntryWorkMeter.SLICE_STEPS)
                .run(
                        selector,
                        GroupScan.FIRST,
                        group -> group.since() <= seenSequence,
                        group -> count[0] += caller.permissions().may(Permission.DELETE, group.key()) ? 1 : 0);
        return paused.isPresent() ? OptionalLong.empty() : OptionalLong.of(count[0]);
    }

    /**
     * Deletes all matching groups within one log entry, for compatibility with entries and nodes of earlier versions.
     */
    private Outcome matchingAtOnce(Command.DeleteMatching command) {
        List<Group> matching;
        try {
            matching = new Selection(command.selector(), command.stepsMax())
                    .from(delta.byKey()).stream()
                            .filter(group -> caller.permissions().may(Permission.DELETE, group.key()))
                            .toList();
        } catch (SelectorTooExpensiveException e) {
            return new Outcome.Rejected(Outcome.Cause.LIMIT, String.valueOf(e.getMessage()), 0);
        }
        return command.expectedCount().orElse(matching.size()) == matching.size()
                ? atOnce(matching)
                : new Outcome.UnexpectedCount(matching.size());
    }

    private Outcome atOnce(List<Group> groups) {
        if (!entry.format().deletesInSteps() && groups.size() == delta.byKey().size()) {
            groups.forEach(this::moveToTrash);
            delta.clear();
        } else {
            groups.forEach(this::remove);
        }
        makeRoomInTrash(0);
        return result.outcome();
    }

    private Outcome begin(GroupSelector selector, Permissions client, long seenSequence) {
        if (delta.backlog().deletions().size() >= Backlog.DELETIONS_MAX) {
            return new Outcome.Deferred();
        }
        Backlog.Deletion deletion = new Backlog.Deletion(
                selector, client.selectors(Permission.DELETE), seenSequence, GroupScan.FIRST, result);
        return advance(deletion, pauseAt(false)).map(this::pause).orElseGet(() -> result.outcome());
    }

    Outcome resume(Backlog.Deletion deletion) {
        Optional<Backlog.Deletion> rest = advance(deletion, pauseAt(true));
        if (rest.isPresent()) {
            return pause(rest.get());
        }
        delta.setBacklog(delta.backlog().completed(result));
        return result.outcome();
    }

    private Outcome pause(Backlog.Deletion rest) {
        delta.setBacklog(delta.backlog().with(rest));
        return Outcome.Unfinished.inBacklog(rest.id());
    }

    /**
     * Deletes groups until the work limit is reached. Returns the remainder of the deletion, or empty if it is
     * complete.
     */
    private Optional<Backlog.Deletion> advance(Backlog.Deletion deletion, long pauseAtSteps) {
        result = deletion.soFar();
        Permissions client =
                Permissions.of(Permission.DELETE, deletion.permitted()).with(delta.matching());
        Optional<GroupingKey> next = new GroupScan(delta, pauseAtSteps)
                .run(
                        deletion.selector(),
                        deletion.next(),
                        group -> group.since() <= deletion.seenSequence() && group.pushSequence() <= deletion.id(),
                        group -> {
                            if (client.may(Permission.DELETE, group.key())) {
                                remove(group);
                                runs.deleted(
                                        group.key(),
                                        key -> delta.matching().matches(deletion.selector(), key),
                                        client,
                                        result.id());
                            }
                        });
        makeRoomInTrash(deletion.soFar().deletedGroups());
        return next.map(key ->
                new Backlog.Deletion(deletion.selector(), deletion.permitted(), deletion.seenSequence(), key, result));
    }

    /**
     * Returns the number of work units after which a deletion pauses. The first entry gets the largest budget, so that
     * most deletions complete within it.
     */
    private static long pauseAt(boolean isContinued) {
        return isContinued ? EntryWorkMeter.SLICE_STEPS : EntryWorkMeter.COMMAND_STEPS - EntryWorkMeter.SLICE_STEPS / 2;
    }

    Outcome expire(Command.Expire command) {
        if (delta.rules().document().shortestExpiry().isPresent()
                && delta.rules().clock().nowNanos() == command.clockNanos()) {
            delta.advanceExpiryClock(command.elapsedNanos());
        }
        long leftovers = 0;
        int done = 0;
        for (; done < command.keys().size() && !work.hasUsed(EntryWorkMeter.SLICE_STEPS); done++) {
            GroupingKey key = command.keys().get(done);
            Group group = delta.group(key);
            // If a key occurs twice, its first expiry has restarted its TTL.
            if (group != null && delta.rules().isDue(group, delta.matching())) {
                leftovers += group.isExpired() ? 1 : 0;
                expire(delta.rules()
                        .document()
                        .first(key, Rule::lastSuccess, delta.matching())
                        .map(gauge -> LastSuccess.kept(group, gauge))
                        .orElseGet(() -> runs.withPushNoted(group)));
            }
        }
        makeRoomInTrash(0);
        Outcome outcome = Outcome.Accepted.deleted(result.deletedGroups() + leftovers, result.notRestorable());
        return done < command.keys().size() ? new Outcome.Unfinished(caller.sequence(), done, outcome) : outcome;
    }

    private void expire(Group group) {
        if (!group.isExpired()) {
            moveToTrash(group);
        }
        Rule.Expiry expiry =
                delta.rules().document().expiryOf(group.key(), delta.matching()).orElseThrow();
        if (group.wasPushed() && !expiry.keepPushTime().isZero()) {
            delta.expire(group, delta.rules().renewal());
        } else {
            delta.remove(Objects.requireNonNull(delta.group(group.key())));
            entry.history().removed(group.key());
            entry.history().keepRuns(group.toBuilder().expired().build());
        }
    }

    private void delete(GroupingKey key) {
        Group group = delta.group(key);
        if (group != null && group.pushSequence() <= result.id()) {
            remove(group);
            runs.deleted(key, any -> true, caller.permissions(), result.id());
        }
    }

    private void retire(GroupingKey key) {
        Group stored = delta.group(key);
        RunRetention.Retired retired = runs.retiring(key, stored);
        if (retired != null && retired.group().pushSequence() <= result.id()) {
            addToTrash(retired.group(), retired.remains());
            if (stored != null) {
                delta.remove(stored);
            }
            runs.retired(key, retired.remains());
        }
    }

    private void forget(GroupingKey key) {
        Group gone = entry.history().gone(key);
        work.spendExcused(FORGET_STEPS, 0);
        if (gone != null && gone.pushSequence() <= result.id()) {
            entry.history().forgetGone(key);
        }
    }

    private void remove(Group group) {
        moveToTrash(group);
        delta.remove(group);
    }

    private void moveToTrash(Group group) {
        addToTrash(group, runs.remainsOf(group));
    }

    private void addToTrash(Group group, DeletedGroup.Remains remains) {
        entry.history().deleted(group.key());
        if (group.isRenamed()) {
            entry.history().deleted(Totals.twinOf(group.key())); // imports use the original key
        }
        result = result.plusOne(entry.trash().add(group, remains, result.id()));
    }

    /** Enforces the trash size limit, if the command has now deleted more than {@code deletedBefore} groups. */
    private void makeRoomInTrash(long deletedBefore) {
        if (result.deletedGroups() > deletedBefore) {
            entry.trash().shrink();
        }
    }
}
