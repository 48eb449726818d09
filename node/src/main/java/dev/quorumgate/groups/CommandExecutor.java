package dev.quorumgate.groups;

import dev.quorumgate.model.GroupingKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies commands to a {@link GroupsDelta}, one by one. They have the effects that {@code docs/pushgateway.md}, "Pushes and deletions",
 * describes, except for the defects that {@code DESIGN.md} names.
 */
final class CommandExecutor implements Command.Cases<Outcome> {
    private final GroupsDelta delta;
    private final HistoryDelta history;
    private final long timeNanos;
    private final PushExecutor pushes;
    private long sequence;

    /** These belong to the client of the current command. */
    private Permissions client = Permissions.ALL;

    private Optional<UUID> idempotencyKey = Optional.empty();

    /**
     * @param sequence number of commands that were applied before
     * @param timeNanos time of all following commands, in Unix nanoseconds
     */
    CommandExecutor(GroupsDelta delta, HistoryDelta history, long sequence, long timeNanos) {
        this.delta = delta;
        this.history = history;
        this.sequence = sequence;
        this.timeNanos = timeNanos;
        this.pushes = new PushExecutor(delta, history, timeNanos);
    }

    /** Returns the number of applied commands, including earlier ones. Each push of a group of pushes counts. */
    long sequence() {
        return sequence;
    }

    List<Outcome> applyAll(Batch batch) {
        if (batch.origins().isEmpty()) {
            return applyEach(batch.commands());
        }
        List<Outcome> outcomes = new ArrayList<>(batch.commands().size());
        for (Batch.Origin origin : batch.origins()) {
            List<Command> commands = batch.commands().subList(outcomes.size(), outcomes.size() + origin.commands());
            outcomes.addAll(history.batches().outcomesOf(origin).orElseGet(() -> applyFirstTime(origin, commands)));
        }
        return outcomes;
    }

    private List<Outcome> applyFirstTime(Batch.Origin origin, List<Command> commands) {
        List<Outcome> outcomes = applyEach(commands);
        if (delta.rules().document().aggregates() && !commands.isEmpty()) {
            history.applied(origin, outcomes, sequence);
        }
        return outcomes;
    }

    private List<Outcome> applyEach(List<Command> commands) {
        List<Outcome> outcomes = new ArrayList<>(commands.size());
        for (Command command : commands) {
            sequence++;
            client = Permissions.ALL;
            idempotencyKey = Optional.empty();
            outcomes.add(execute(command));
        }
        return outcomes;
    }

    private Outcome execute(Command command) {
        delta.names().limitComparisons(command instanceof Command.Push || command instanceof Command.PushGroups);
        return command.match(this);
    }

    @Override
    public Outcome request(Command.Request request) {
        client = Permissions.of(delta.rules().document(), request.userNames());
        idempotencyKey = request.idempotencyKey();
        Optional<String> denial = request.command().match(new AccessCheck(client));
        return denial.isPresent()
                ? new Outcome.Rejected(Outcome.Cause.DENIED, denial.get(), 0)
                : execute(request.command());
    }

    @Override
    public Outcome push(Command.Push push) {
        return pushes.one(push, idempotencyKey, sequence);
    }

    @Override
    public Outcome pushGroups(Command.PushGroups command) {
        Outcome outcome = pushes.all(command.pushes(), idempotencyKey, sequence + 1);
        // The order of the pushes in a command also decides which came first, so each has its own number.
        sequence += outcome instanceof Outcome.Rejected rejected
                ? rejected.position() + 1
                : command.pushes().size();
        return outcome;
    }

    @Override
    public Outcome recordFailure(Command.RecordFailure failure) {
        pushes.fail(failure, sequence);
        return new Outcome.Rejected(Outcome.Cause.INCONSISTENT, failure.reason(), 0);
    }

    @Override
    public Outcome delete(Command.Delete delete) {
        Group group = delta.group(delete.key());
        if (group == null) {
            return new Outcome.Accepted(0, Optional.of(new Hint.NoSuchGroup(groupsOfJobOf(delete.key()))));
        }
        return remove(List.of(group));
    }

    @Override
    public Outcome deleteMatching(Command.DeleteMatching delete) {
        List<Group> matching;
        try {
            matching = new Selection(delete.selector(), delete.stepsMax())
                    .from(delta.byKey()).stream()
                            .filter(group -> client.may(Right.DELETE, group.key()))
                            .toList();
        } catch (TooMuchToMatchException e) {
            return new Outcome.Rejected(Outcome.Cause.LIMIT, String.valueOf(e.getMessage()), 0);
        }
        long expected = delete.expectedCount().orElse(matching.size());
        if (matching.size() != expected) {
            return new Outcome.UnexpectedCount(matching.size());
        }
        return remove(matching);
    }

    @Override
    public Outcome deleteGroups(Command.DeleteGroups delete) {
        return remove(existing(delete.keys()).toList());
    }

    private Stream<Group> existing(List<GroupingKey> keys) {
        return keys.stream().distinct().flatMap(key -> Stream.ofNullable(delta.group(key)));
    }

    @Override
    public Outcome wipe(Command.Wipe wipe) {
        List<Group> all = new ArrayList<>(delta.byKey().size());
        delta.byKey().forEachEntry((key, group) -> all.add(group));
        return remove(all);
    }

    private Outcome remove(List<Group> groups) {
        int lost = history.deleting(groups, sequence);
        if (groups.size() == delta.byKey().size()) {
            delta.clear();
        } else {
            groups.forEach(delta::remove);
        }
        return deleted(groups.size(), lost);
    }

    private static Outcome deleted(int groups, int lost) {
        return new Outcome.Accepted(groups, lost == 0 ? Optional.empty() : Optional.of(new Hint.NotRestorable(lost)));
    }

    @Override
    public Outcome restore(Command.Restore restore) {
        Outcome.Restored total = Outcome.Restored.NOTHING;
        for (GroupingKey key : restore.keys()) {
            sequence++;
            String obstacle = restore(key, restore);
            total = total.plus(
                    obstacle == null
                            ? new Outcome.Restored(1, 0, "")
                            : new Outcome.Restored(0, 1, key + ": " + obstacle));
        }
        return total;
    }

    /** Returns why the group was not restored; null if it was. */
    private @Nullable String restore(GroupingKey key, Command.Restore command) {
        DeletedGroup deleted = history.deleted(key);
        if (deleted == null) {
            return "it is not in the trash";
        }
        Group present = delta.group(key);
        if (present != null && present.wasPushed()) {
            return "it was pushed again after its deletion";
        }
        delta.names().limitComparisons(true);
        Refusal refusal = PushTransaction.restore(delta, deleted, command, sequence);
        if (refusal != null) {
            return refusal.reason();
        }
        history.removeFromTrash(key);
        return null;
    }

    private int groupsOfJobOf(GroupingKey key) {
        List<GroupingKey> keys = new ArrayList<>();
        delta.byKey()
                .visitFrom(
                        GroupingKey.ofJob(key.job()),
                        (each, group) -> each.job().equals(key.job())
                                && keys.size() < Hint.NoSuchGroup.GROUPS_OF_JOB_MAX
                                && keys.add(each));
        return (int)
                keys.stream().filter(each -> client.may(Right.DELETE, each)).count();
    }

    @Override
    public Outcome setRules(Command.SetRules change) {
        if (!change.rules().equals(delta.rules().document())) {
            delta.setRules(delta.rules().replacedBy(change.rules(), timeNanos));
        }
        return Outcome.ACCEPTED;
    }

    @Override
    public Outcome expire(Command.Expire expire) {
        if (delta.rules().document().shortestExpiry().isPresent()
                && delta.rules().clock().nowNanos() == expire.clockNanos()) {
            delta.advanceExpiryClock(expire.elapsedNanos());
        }
        ActiveRules rules = delta.rules();
        List<Group> due = existing(expire.keys()).filter(rules::isDue).toList();
        List<Group> expiring = due.stream().filter(group -> !group.isExpired()).toList();
        int lost = history.deleting(expiring, sequence);
        for (Group group : due) {
            Rule.Expiry expiry = rules.document().expiryOf(group.key()).orElseThrow();
            if (group.wasPushed() && !expiry.keepPushTime().isZero()) {
                delta.expire(group, rules.renewal());
            } else {
                delta.remove(group);
                history.removed(group.key());
            }
        }
        return deleted(due.size(), lost);
    }
}
