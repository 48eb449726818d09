package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.senders.JobShares;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.IdempotencyKeys;
import dev.quorumgate.state.view.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Applies the pushes of a command, and records their failures. Detects retries by their idempotency key, stores other
 * pushes through a {@link PushWriter}, and rolls back the whole command if any push is rejected.
 */
final class PushExecutor {
    private static final Outcome REPEATED = new Outcome.Accepted(0, Optional.of(new Hint.Repeated()));
    private static final Outcome KEY_REUSED = new Outcome.Rejected(
            Outcome.Cause.KEY_REUSED,
            Reason.of(
                    "a push with this Idempotency-Key and other metrics was added before, so this one was not; use a new key for each push, and the same key and body for its retries"),
            0);

    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;

    PushExecutor(EntryContext entry, Caller caller) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
    }

    Outcome applyPush(Command.Push push) {
        Outcome outcome = applyAtomically(List.of(push), caller.sequence());
        if (outcome instanceof Outcome.Accepted
                && push.settings().isPresent()
                && entry.format().storesPushSettings()) {
            Outcome ofSettings = new PingExecutor(entry, caller, push.settings().get()).apply();
            // The metrics are stored, so only a warning about the settings can change the outcome.
            outcome = outcome.equals(Outcome.ACCEPTED) && ofSettings instanceof Outcome.Accepted ? ofSettings : outcome;
        }
        if (!outcome.equals(Outcome.ACCEPTED) || push.scope() != Command.Scope.GROUP) {
            return outcome;
        }
        return Optional.ofNullable(delta.group(push.key()))
                .flatMap(group -> group.sources().competingHost())
                .filter(any -> !isAggregated(push))
                .<Outcome>map(host -> new Outcome.Accepted(0, Optional.of(new Hint.AlternatingSources(host))))
                .orElse(outcome);
    }

    /**
     * Applies a multi-group push. Each push gets its own sequence number, because the order within the command also
     * determines which data came first.
     */
    Outcome applyMultiPush(List<Command.Push> pushes) {
        Outcome outcome = applyAtomically(pushes, caller.sequence() + 1);
        entry.advanceSequence(outcome instanceof Outcome.Rejected rejected ? rejected.position() + 1 : pushes.size());
        return outcome;
    }

    /** Applies all the pushes, or none of them if any is rejected. */
    private Outcome applyAtomically(List<Command.Push> pushes, long firstSequence) {
        Optional<UUID> id = caller.idempotencyKey().map(key -> IdempotencyKeys.deriveRequestId(key, pushes));
        // Once its aggregation rule is removed, a push replaces the group even if its key was used before.
        Optional<IdempotencyKeys.AcceptedRequest> earlierUse = id.flatMap(entry.history()::findIdempotencyKey)
                .filter(use -> !entry.format().dedupesOnlyAggregatedPushes()
                        || pushes.stream().anyMatch(this::isAggregated));
        if (earlierUse.isPresent()) {
            return earlierUse.get().fingerprint() == IdempotencyKeys.fingerprint(pushes) ? REPEATED : KEY_REUSED;
        }
        PushWriter writer = new PushWriter(entry);
        GroupsDelta.Savepoint savepoint = delta.savepoint();
        for (int i = 0; i < pushes.size(); i++) {
            Command.Push push = pushes.get(i);
            Refusal refusal = writer.write(push, push.imported().isEmpty(), firstSequence + i);
            if (refusal != null) {
                delta.rollBackTo(savepoint);
                return reject(push, refusal, i, firstSequence + i);
            }
        }
        for (int i = 0; i < pushes.size(); i++) {
            if (pushes.get(i).imported().isEmpty()) {
                entry.runRecorder().recordPush(pushes.get(i), writer.changedKeyAt(i));
            }
        }
        if (id.isPresent() && writer.aggregatedJob().isPresent()) {
            int job = entry.format().sharesTablesAmongJobs()
                    ? JobShares.idOf(writer.aggregatedJob().get())
                    : 0;
            entry.history()
                    .recordIdempotencyKey(new IdempotencyKeys.AcceptedRequest(
                            id.get(), job, IdempotencyKeys.fingerprint(pushes), firstSequence, entry.timeNanos()));
        }
        return writer.hint().isEmpty() ? Outcome.ACCEPTED : new Outcome.Accepted(0, writer.hint());
    }

    /**
     * Returns whether a rule aggregates this push. Imports are excluded, because they already contain totals and may be
     * retried.
     */
    private boolean isAggregated(Command.Push push) {
        return push.imported().isEmpty() && delta.aggregationOf(push.key()).isPresent();
    }

    private Outcome reject(Command.Push push, Refusal refusal, int position, long sequence) {
        // A failure time would fill the store further after a limit error, and would blame a job that has not pushed
        // after a failed import.
        boolean isImport = push.imported().isPresent() && entry.format().tracksImports();
        if (!isImport
                && (refusal.cause() == Outcome.Cause.INCONSISTENT || refusal.cause() == Outcome.Cause.NOT_ADDABLE)) {
            recordFailure(
                    new Command.RecordFailure(push.key(), refusal.reason(), push.limits(), push.source()), sequence);
        }
        return refusal.toOutcome(position);
    }

    /**
     * Sets the group's failure time. As in the Pushgateway, a missing group is created, unless limits apply: clients
     * whose pushes all fail must not use up other clients' capacity.
     */
    void recordFailure(Command.RecordFailure command, long sequence) {
        GroupingKey key = entry.totals().resolveTargetKey(command.key());
        Group.Failure failure = new Group.Failure(entry.timeNanos(), command.reason(), command.source());
        if (delta.group(key) != null) {
            delta.recordFailure(key, failure, sequence);
            return;
        }
        Rules rules = delta.rules().document();
        if (!command.limits().equals(StoreLimits.UNLIMITED)
                || delta.checkKeyLength(key).isPresent()
                || rules.hasLimitsFor(key, delta.matcher())) {
            return;
        }
        GroupsDelta.Savepoint savepoint = delta.savepoint();
        delta.recordFailure(key, failure, sequence);
        // An equivalent key ({job="a"} versus {job="a",instance=""}) may already expose the same two timestamp gauges.
        if (!delta.nameIndex().unexposedFamilies().isEmpty()) {
            delta.rollBackTo(savepoint);
        }
    }
}
