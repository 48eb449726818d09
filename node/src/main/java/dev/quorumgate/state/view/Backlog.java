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
 * The work that commands have begun, and that did not fit into their log entries. {@link Command.Resume} continues it. It is part of the state, so
 * any leader can complete it. Immutable.
 *
 * @param isKept whether an entry of {@link LogFormat#BOUNDED_WORK} was applied. From then on, the work of all entries is bounded
 * @param deletions in the order in which they began
 * @param rules a new rules document, while the usage of its limits is being counted
 * @param trashBytesGoal the size to which the trash still has to shrink
 * @param results of the latest commands that took several entries, for the nodes that wait for them
 */
public record Backlog(
        boolean isKept,
        List<Deletion> deletions,
        Optional<RuleChange> rules,
        OptionalLong trashBytesGoal,
        List<Result> results) {
    public static final Backlog NOT_KEPT =
            new Backlog(false, List.of(), Optional.empty(), OptionalLong.empty(), List.of());

    public static final Backlog EMPTY = new Backlog(true, List.of(), Optional.empty(), OptionalLong.empty(), List.of());

    /** This limit belongs to the format of the log, like the next one. */
    public static final int DELETIONS_MAX = 8;

    private static final int RESULTS_MAX = 16;

    /**
     * A deletion by a selector, or a wipe. It spares the groups that were pushed after it began.
     *
     * @param permitted the groups that the client could delete when it began; one of these selectors must match
     * @param seenSequence it also spares the groups that were created after this command, which the client has not seen
     * @param next the lowest key that it has not looked at
     */
    public record Deletion(
            GroupSelector selector, List<GroupSelector> permitted, long seenSequence, GroupingKey next, Result soFar) {
        public Deletion {
            permitted = List.copyOf(permitted);
        }

        public long id() {
            return soFar.id;
        }

        private long hash() {
            return Hash64.mix(Hash64.mix(soFar.hash(), seenSequence), next.hash64());
        }
    }

    /**
     * A change of the rules. The groups are counted for one rule after the other.
     *
     * @param id sequence number of the command
     * @param usage for each rule, of the groups that were counted so far
     * @param rule position of the rule that is being counted
     * @param next the lowest key that was not counted for that rule
     */
    public record RuleChange(long id, Rules document, List<ActiveRules.Usage> usage, int rule, GroupingKey next) {
        public RuleChange {
            usage = List.copyOf(usage);
        }

        /** Returns the state after a change in the size of a group. Rules that have not reached the group will see its new size. */
        public RuleChange counting(GroupingKey key, ActiveRules.Usage change, SelectorMatcher matching) {
            int reached = key.compareTo(next) < 0 ? rule + 1 : rule;
            return new RuleChange(
                    id,
                    document,
                    ActiveRules.counting(document.list().subList(0, reached), usage, key, change, matching),
                    rule,
                    next);
        }

        private long hash() {
            return Hash64.mix(Hash64.mix(Hash64.mix(id, document.hash()), rule), next.hash64());
        }
    }

    /**
     * The effect of a command.
     *
     * @param id its sequence number
     * @param notRestorable the deleted groups for which the trash had no room
     */
    public record Result(long id, long deletedGroups, int notRestorable) {
        public Result plusOne(boolean isRestorable) {
            return new Result(id, deletedGroups + 1, notRestorable + (isRestorable ? 0 : 1));
        }

        public Outcome outcome() {
            return Outcome.Accepted.deleted(deletedGroups, notRestorable);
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

    /** Returns a command for the next step of each piece of work. */
    public List<Command.Resume> nextSteps() {
        List<Command.Resume> steps = new ArrayList<>();
        deletions.forEach(deletion -> steps.add(new Command.Resume(deletion.id())));
        rules.ifPresent(change -> steps.add(new Command.Resume(change.id)));
        trashBytesGoal.ifPresent(goal -> steps.add(new Command.Resume(Command.Resume.TRASH)));
        return steps;
    }

    public Optional<Deletion> deletion(long id) {
        return deletions.stream().filter(each -> each.id() == id).findFirst();
    }

    public Optional<Result> result(long id) {
        return results.stream().filter(each -> each.id == id).findFirst();
    }

    /** Adds a deletion, or replaces its earlier state. */
    public Backlog with(Deletion deletion) {
        List<Deletion> next = new ArrayList<>(deletions);
        next.replaceAll(each -> each.id() == deletion.id() ? deletion : each);
        if (deletion(deletion.id()).isEmpty()) {
            next.add(deletion);
        }
        return new Backlog(isKept, next, rules, trashBytesGoal, results);
    }

    public Backlog with(RuleChange change) {
        return new Backlog(isKept, deletions, Optional.of(change), trashBytesGoal, results);
    }

    public Backlog withTrashBytesGoal(OptionalLong goal) {
        return new Backlog(isKept, deletions, rules, goal, results);
    }

    /** Replaces a deletion or a change of the rules by its result. */
    public Backlog completed(Result result) {
        List<Result> latest = new ArrayList<>(results.subList(results.size() < RESULTS_MAX ? 0 : 1, results.size()));
        latest.add(result);
        return new Backlog(
                isKept,
                deletions.stream().filter(each -> each.id() != result.id).toList(),
                rules.filter(change -> change.id != result.id),
                trashBytesGoal,
                latest);
    }

    /** Returns the part of the backlog in the state hash; 0 if it is not kept. */
    public long hash() {
        if (!isKept) {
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
