package dev.quorumgate.groups;

import dev.quorumgate.model.GroupingKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
    private long sequence;

    /**
     * @param sequence number of commands that were applied before
     * @param timeNanos time of all following commands, in Unix nanoseconds
     */
    CommandExecutor(GroupsDelta delta, HistoryDelta history, long sequence, long timeNanos) {
        this.delta = delta;
        this.history = history;
        this.sequence = sequence;
        this.timeNanos = timeNanos;
    }

    /** Returns the number of applied commands, including earlier ones. Each push of a group of pushes counts. */
    long sequence() {
        return sequence;
    }

    Outcome apply(Command command) {
        sequence++;
        delta.limitComparisons(command instanceof Command.Push || command instanceof Command.PushGroups);
        return command.match(this);
    }

    @Override
    public Outcome push(Command.Push push) {
        PushTransaction judge = new PushTransaction(delta, push, sequence, timeNanos);
        if (judge.isOutdated()) {
            return new Outcome.Accepted(0, Optional.of(new Hint.PushedSince()));
        }
        PushTransaction.Refusal refusal = judge.apply();
        if (refusal != null) {
            return refuse(push, refusal, 0);
        }
        history.pushed(push);
        Group group = delta.group(push.key());
        Optional<String> rival = group == null || push.scope() != Command.Scope.GROUP
                ? Optional.empty()
                : group.sources().rival();
        return rival.<Outcome>map(host -> new Outcome.Accepted(0, Optional.of(new Hint.AlternatingSources(host))))
                .orElse(Outcome.ACCEPTED);
    }

    @Override
    public Outcome pushGroups(Command.PushGroups command) {
        GroupsDelta.Savepoint before = delta.savepoint();
        for (int i = 0; i < command.pushes().size(); i++) {
            Command.Push push = command.pushes().get(i);
            sequence++; // the order of the pushes in a command also decides which came first
            PushTransaction.Refusal refusal = new PushTransaction(delta, push, sequence, timeNanos).apply();
            if (refusal != null) {
                delta.restore(before);
                return refuse(push, refusal, i);
            }
        }
        command.pushes().forEach(history::pushed);
        return Outcome.ACCEPTED;
    }

    @Override
    public Outcome recordFailure(Command.RecordFailure failure) {
        fail(failure);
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
            matching = new Selection(delete.selector(), delete.stepsMax()).from(delta.byKey());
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
        return remove(delete.keys().stream()
                .distinct()
                .flatMap(key -> Stream.ofNullable(delta.group(key)))
                .toList());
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
            groups.forEach(delta::removeWithFamilies);
        }
        return new Outcome.Accepted(
                groups.size(), lost == 0 ? Optional.empty() : Optional.of(new Hint.NotRestorable(lost)));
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
        delta.limitComparisons(true);
        PushTransaction.Refusal refusal = PushTransaction.restore(delta, deleted, command, sequence);
        if (refusal != null) {
            return refusal.reason();
        }
        history.removeFromTrash(key);
        return null;
    }

    private int groupsOfJobOf(GroupingKey key) {
        int[] count = {0};
        delta.byKey().visitFrom(GroupingKey.ofJob(key.job()), (each, group) -> {
            boolean counts = each.job().equals(key.job()) && count[0] < Hint.NoSuchGroup.GROUPS_OF_JOB_MAX;
            count[0] += counts ? 1 : 0;
            return counts;
        });
        return count[0];
    }

    private Outcome refuse(Command.Push push, PushTransaction.Refusal refusal, int position) {
        if (refusal.cause() != Outcome.Cause.LIMIT) { // a failure time would fill a limited store further
            fail(new Command.RecordFailure(push.key(), refusal.reason(), push.limits(), push.source()));
        }
        return new Outcome.Rejected(refusal.cause(), refusal.reason(), position);
    }

    /**
     * Sets the failure time of the group. As in the Pushgateway, a group that did not exist is created. A limited store is an
     * exception: clients whose pushes all fail must not take the room of others.
     */
    private void fail(Command.RecordFailure command) {
        Group.Failure failure = new Group.Failure(timeNanos, command.reason(), command.source());
        Group old = delta.group(command.key());
        if (old != null) {
            delta.putGroup(old.with(failure));
            return;
        }
        if (!command.limits().equals(StoreLimits.UNLIMITED)) {
            return;
        }
        GroupsDelta.Savepoint before = delta.savepoint();
        delta.putGroup(new Group(command.key(), sequence, 0, failure, RecentPushers.NONE, List.of()));
        // No group is created if a twin of this key ({job="a"} and {job="a",instance=""}) already has the same two time
        // series.
        if (!delta.unexposed().isEmpty()) {
            delta.restore(before);
        }
    }
}
