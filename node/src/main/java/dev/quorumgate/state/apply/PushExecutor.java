package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.IdempotencyKeys;
import dev.quorumgate.state.view.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Applies the pushes of a batch, and records their failures. This is the last step of a push. It recognises a repeated push, lets a {@link
 * PushWriter} store the others, and undoes a command of which one push is refused.
 */
final class PushExecutor {
    private static final Outcome REPEATED = new Outcome.Accepted(0, Optional.of(new Hint.Repeated()));
    private static final Outcome KEY_REUSED = new Outcome.Rejected(
            Outcome.Cause.KEY_REUSED,
            "a push with this Idempotency-Key and other metrics was added before, so this one was not;"
                    + " use a new key for each push, and the same key and body for its retries",
            0);

    private final GroupsDelta delta;
    private final HistoryDelta history;
    private final Totals totals;
    private final RunRecorder runs;
    private final long timeNanos;

    PushExecutor(GroupsDelta delta, HistoryDelta history, long timeNanos) {
        this.delta = delta;
        this.history = history;
        this.totals = new Totals(delta, timeNanos);
        this.runs = new RunRecorder(delta, history, timeNanos);
        this.timeNanos = timeNanos;
    }

    Outcome one(Command.Push push, Optional<UUID> idempotencyKey, long sequence) {
        Outcome outcome = all(List.of(push), idempotencyKey, sequence);
        if (!outcome.equals(Outcome.ACCEPTED) || push.scope() != Command.Scope.GROUP) {
            return outcome;
        }
        return Optional.ofNullable(delta.group(push.key()))
                .flatMap(group -> group.sources().otherHost())
                .filter(any -> !addsUp(push))
                .<Outcome>map(host -> new Outcome.Accepted(0, Optional.of(new Hint.AlternatingSources(host))))
                .orElse(outcome);
    }

    /** Applies all pushes or none. They get consecutive sequence numbers. */
    Outcome all(List<Command.Push> pushes, Optional<UUID> idempotencyKey, long firstSequence) {
        Optional<UUID> id = idempotencyKey.map(key -> IdempotencyKeys.idOf(key, pushes));
        // Once its rule is removed, a push replaces the group, whatever was added before.
        Optional<IdempotencyKeys.Use> earlier = id.flatMap(history::use)
                .filter(use -> !delta.format().keysNeedASum() || pushes.stream().anyMatch(this::addsUp));
        if (earlier.isPresent()) {
            return earlier.get().fingerprint() == IdempotencyKeys.fingerprint(pushes) ? REPEATED : KEY_REUSED;
        }
        PushWriter writer = new PushWriter(delta, timeNanos);
        GroupsDelta.Savepoint before = delta.savepoint();
        for (int i = 0; i < pushes.size(); i++) {
            Command.Push push = pushes.get(i);
            Refusal refusal = writer.write(push, push.imported().isEmpty(), firstSequence + i);
            if (refusal != null) {
                delta.restore(before);
                return refuse(push, refusal, i, firstSequence + i);
            }
        }
        for (int i = 0; i < pushes.size(); i++) {
            if (pushes.get(i).imported().isEmpty()) {
                runs.pushed(pushes.get(i), writer.changed().get(i));
            }
        }
        if (id.isPresent() && writer.hasAdded()) {
            history.used(
                    new IdempotencyKeys.Use(id.get(), IdempotencyKeys.fingerprint(pushes), firstSequence, timeNanos));
        }
        return writer.hint().isEmpty() ? Outcome.ACCEPTED : new Outcome.Accepted(0, writer.hint());
    }

    /** An import has totals already, and may be repeated. */
    private boolean addsUp(Command.Push push) {
        return push.imported().isEmpty() && delta.aggregationOf(push.key()).isPresent();
    }

    private Outcome refuse(Command.Push push, Refusal refusal, int position, long sequence) {
        // After a limit, a failure time would fill the store further. After an import, it would blame a job that has
        // not pushed.
        boolean isImport = push.imported().isPresent() && delta.format().tracksImports();
        if (!isImport
                && (refusal.cause() == Outcome.Cause.INCONSISTENT || refusal.cause() == Outcome.Cause.NOT_ADDABLE)) {
            fail(new Command.RecordFailure(push.key(), refusal.reason(), push.limits(), push.source()), sequence);
        }
        return refusal.ofPushAt(position);
    }

    /**
     * Sets the failure time of the group. As in the Pushgateway, a group that did not exist is created. Limits are an exception: clients whose
     * pushes all fail must not take the room of others.
     */
    void fail(Command.RecordFailure command, long sequence) {
        GroupingKey key = totals.keyFor(command.key()).orElse(command.key());
        Group.Failure failure = new Group.Failure(timeNanos, command.reason(), command.source());
        if (delta.group(key) != null) {
            delta.fail(key, failure, sequence);
            return;
        }
        Rules rules = delta.rules().document();
        if (!command.limits().equals(StoreLimits.UNLIMITED)
                || delta.tooLong(key).isPresent()
                || rules.limits(key, delta.matching())) {
            return;
        }
        GroupsDelta.Savepoint before = delta.savepoint();
        delta.fail(key, failure, sequence);
        // A twin of this key ({job="a"} and {job="a",instance=""}) may have the same two time series already.
        if (!delta.names().unexposed().isEmpty()) {
            delta.restore(before);
        }
    }
}
