package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.SelectorMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The remaining work of commands that did not finish within one log entry. {@link Command.Resume} continues the work.
 * The backlog is replicated, so any leader can complete it. Immutable.
 *
 * @param isEnabled true once a {@link LogFormat#BOUNDED_WORK} entry has been applied, after which every entry's work is
 *     bounded
 * @param deletions the deletions in progress, oldest first
 * @param rules the pending rules document, while groups are being counted against its limits
 * @param trashBytesGoal the size to which the trash still has to shrink
 * @param results the results of the latest multi-entry commands, for the nodes that wait for them
 */
public record Backlog(
        boolean isEnabled,
        List<Deletion> deletions,
        Optional<RuleChange> rules,
        OptionalLong trashBytesGoal,
        List<Result> results) {
    public static final Backlog DISABLED =
            new Backlog(false, List.of(), Optional.empty(), OptionalLong.empty(), List.of());

    public static final Backlog EMPTY = new Backlog(true, List.of(), Optional.empty(), OptionalLong.empty(), List.of());

    /** The maximum number of deletions in progress. Part of the log format, as is {@code RESULTS_MAX}. */
    public static final int DELETIONS_MAX = 8;

    private static final int RESULTS_MAX = 16;

    /**
     * A deletion by selector, or a wipe, that is in progress. Groups pushed after it started are not deleted.
     *
     * @param permitted the selectors for which the client had delete permission at the start; a group must match at
     *     least one
     * @param seenSequence the last sequence number that the client saw; groups created later are not deleted
     * @param nextKey the lowest key not yet visited
     */
    public record Deletion(
            GroupSelector selector,
            List<GroupSelector> permitted,
            long seenSequence,
            GroupingKey nextKey,
            Result partialResult) {
        public Deletion {
            permitted = List.copyOf(permitted);
        }

        public long id() {
            return partialResult.id;
        }

        private long hash() {
            return Hash64.mix(Hash64.mix(partialResult.hash(), seenSequence), nextKey.hash64());
        }
    }

    /**
     * A pending rules change, for which the groups are counted against one rule at a time.
     *
     * @param id the command's sequence number
     * @param usage each rule's usage by the groups counted so far
     * @param ruleIndex the index of the rule being counted
     * @param nextKey the lowest key not yet counted for that rule
     */
    public record RuleChange(
            long id, Rules document, List<ActiveRules.Usage> usage, int ruleIndex, GroupingKey nextKey) {
        public RuleChange {
            usage = List.copyOf(usage);
        }

        /**
         * Returns a copy whose usage reflects a change in a group's size. Rules that have not counted the group yet
         * will see its new size later.
         */
        public RuleChange withUsageChange(GroupingKey key, ActiveRules.Usage change, SelectorMatcher matcher) {
            int countedRules = key.compareTo(nextKey) < 0 ? ruleIndex + 1 : ruleIndex;
            return new RuleChange(
                    id,
                    document,
                    ActiveRules.applyUsageChange(document, countedRules, usage, key, change, matcher),
                    ruleIndex,
                    nextKey);
        }

        private long hash() {
            return Hash64.mix(Hash64.mix(Hash64.mix(id, document.hash()), ruleIndex), nextKey.hash64());
        }
    }

    /**
     * The result of a command that spans several log entries.
     *
     * @param id the command's sequence number
     * @param notRestorable the number of deleted groups that did not fit into the trash
     */
    public record Result(long id, long deletedGroups, int notRestorable) {
        public Result plusDeletedGroup(boolean isRestorable) {
            return new Result(id, deletedGroups + 1, notRestorable + (isRestorable ? 0 : 1));
        }

        public Outcome toOutcome() {
            return Outcome.Accepted.ofDeletion(deletedGroups, notRestorable);
        }

        private long hash() {
            return Hash64.mix(Hash64.mix(id, deletedGroups), notRestorable);
        }
    }

    public Backlog {
        deletions = List.copyOf(deletions);
        results = List.copyOf(results);
    }

    /** Returns whether no work is left. */
    public boolean isEmpty() {
        return deletions.isEmpty() && rules.isEmpty() && trashBytesGoal.isEmpty();
    }

    /** Returns a resume command for each unfinished operation. */
    public List<Command.Resume> resumeCommands() {
        List<Command.Resume> commands = new ArrayList<>();
        deletions.forEach(deletion -> commands.add(new Command.Resume(deletion.id())));
        rules.ifPresent(change -> commands.add(new Command.Resume(change.id)));
        trashBytesGoal.ifPresent(goal -> commands.add(new Command.Resume(Command.Resume.TRASH)));
        return commands;
    }

    public Optional<Deletion> findDeletion(long id) {
        return deletions.stream().filter(each -> each.id() == id).findFirst();
    }

    public Optional<Result> findResult(long id) {
        return results.stream().filter(each -> each.id == id).findFirst();
    }

    /** Returns a copy with the deletion added, or with its progress updated. */
    public Backlog with(Deletion deletion) {
        List<Deletion> next = new ArrayList<>(deletions);
        next.replaceAll(each -> each.id() == deletion.id() ? deletion : each);
        if (findDeletion(deletion.id()).isEmpty()) {
            next.add(deletion);
        }
        return new Backlog(isEnabled, next, rules, trashBytesGoal, results);
    }

    public Backlog with(RuleChange change) {
        return new Backlog(isEnabled, deletions, Optional.of(change), trashBytesGoal, results);
    }

    public Backlog withTrashBytesGoal(OptionalLong goal) {
        return new Backlog(isEnabled, deletions, rules, goal, results);
    }

    /** Returns a copy in which a finished deletion or rules change is replaced by its result. */
    public Backlog complete(Result result) {
        List<Result> latest = new ArrayList<>(results.subList(results.size() < RESULTS_MAX ? 0 : 1, results.size()));
        latest.add(result);
        return new Backlog(
                isEnabled,
                deletions.stream().filter(each -> each.id() != result.id).toList(),
                rules.filter(change -> change.id != result.id),
                trashBytesGoal,
                latest);
    }

    /** Returns the backlog's contribution to the state hash, or 0 if the backlog is disabled. */
    public long hash() {
        if (!isEnabled) {
            return 0;
        }
        long hash = Hash64.mix(rules.map(RuleChange::hash).orElse(1L), trashBytesGoal.orElse(-1));
        for (Deletion deletion : deletions) {
            hash = Hash64.mix(hash, deletion.hash());
        }
        for (Result result : results) {
            hash = Hash64.mix(hash, result.hash());
        }
        return hash;
    }
}
