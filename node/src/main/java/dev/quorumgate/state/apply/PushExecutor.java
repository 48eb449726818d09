package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.EntryWork;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.IdempotencyKeys;
import dev.quorumgate.state.view.Refusal;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Applies the pushes of a batch, and records their failures. This is the last step of a push. It replaces metrics, or adds to them if a
 * rule says so, in a {@link PushTransaction}. That checks the limits and the other groups, and undoes a push that fails.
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
    private final long timeNanos;

    PushExecutor(GroupsDelta delta, HistoryDelta history, long timeNanos) {
        this.delta = delta;
        this.history = history;
        this.timeNanos = timeNanos;
    }

    Outcome one(Command.Push push, Optional<UUID> idempotencyKey, long sequence) {
        return push.imported().isPresent()
                ? imported(push, push.imported().get().notAfter(timeNanos), idempotencyKey, sequence)
                : pushed(push, idempotencyKey, sequence);
    }

    private Outcome imported(Command.Push push, Command.Times times, Optional<UUID> idempotencyKey, long sequence) {
        Optional<Hint> skipped = new ImportCheck(delta, history).reasonToSkip(push, times);
        Outcome outcome =
                skipped.isPresent() ? new Outcome.Accepted(0, skipped) : pushed(push, idempotencyKey, sequence);
        if (delta.work().isBounded() && outcome instanceof Outcome.Accepted) {
            history.imported(push.key());
        }
        return outcome;
    }

    private Outcome pushed(Command.Push push, Optional<UUID> idempotencyKey, long sequence) {
        Outcome outcome = all(List.of(push), idempotencyKey, sequence);
        if (!outcome.equals(Outcome.ACCEPTED) || push.scope() != Command.Scope.GROUP) {
            return outcome;
        }
        return Objects.requireNonNull(delta.group(push.key()))
                .sources()
                .otherHost()
                .filter(any -> aggregationOf(push).isEmpty())
                .<Outcome>map(host -> new Outcome.Accepted(0, Optional.of(new Hint.AlternatingSources(host))))
                .orElse(outcome);
    }

    /** Applies all pushes or none. They get consecutive sequence numbers. */
    Outcome all(List<Command.Push> pushes, Optional<UUID> idempotencyKey, long firstSequence) {
        Optional<UUID> id = idempotencyKey.map(key -> IdempotencyKeys.idOf(key, pushes));
        Optional<IdempotencyKeys.Use> earlier = id.flatMap(history::use);
        if (earlier.isPresent()) {
            return earlier.get().fingerprint() == IdempotencyKeys.fingerprint(pushes) ? REPEATED : KEY_REUSED;
        }
        GroupsDelta.Savepoint before = delta.savepoint();
        for (int i = 0; i < pushes.size(); i++) {
            Refusal refusal = store(pushes.get(i), i > 0, firstSequence + i);
            if (refusal != null) {
                delta.restore(before);
                return refuse(pushes.get(i), refusal, i, firstSequence + i);
            }
        }
        pushes.forEach(history::pushed);
        if (id.isPresent()
                && pushes.stream().anyMatch(push -> aggregationOf(push).isPresent())) {
            history.used(
                    new IdempotencyKeys.Use(id.get(), IdempotencyKeys.fingerprint(pushes), firstSequence, timeNanos));
        }
        return Outcome.ACCEPTED;
    }

    private @Nullable Refusal store(Command.Push push, boolean isFurther, long sequence) {
        Optional<String> tooLong = delta.tooLong(push.key());
        if (tooLong.isPresent()) {
            return new Refusal(Outcome.Cause.TOO_LARGE, tooLong.get());
        }
        try {
            Optional<Aggregation> aggregation = aggregationOf(push);
            push.families().forEach(family -> delta.work().allowFor(family, aggregation.isPresent()));
            if (isFurther) {
                delta.work().beginFurtherGroup();
            }
            return new PushTransaction(
                            delta,
                            aggregation.isPresent() ? totals(push, aggregation.get()) : push,
                            sequence,
                            timeNanos)
                    .apply();
        } catch (NotAddableException e) {
            return new Refusal(
                    e.isTooLarge() ? Outcome.Cause.TOO_LARGE : Outcome.Cause.NOT_ADDABLE,
                    String.valueOf(e.getMessage()));
        } catch (EntryWork.ExceededException e) {
            return Refusal.because(e, delta.work());
        }
    }

    /** An import has totals already, and may be repeated. */
    private Optional<Aggregation> aggregationOf(Command.Push push) {
        return push.imported().isPresent()
                ? Optional.empty()
                : delta.rules().document().aggregationOf(push.key(), delta.matching());
    }

    /** Returns a push of the new totals. Client libraries use PUT by default, which must not remove the metrics of other senders. */
    private Command.Push totals(Command.Push push, Aggregation aggregation) throws NotAddableException {
        List<MetricFamily> totals = aggregation.add(
                push.families(),
                name -> delta.family(push.key(), name),
                timeNanos,
                steps -> delta.work().spend(steps, 0));
        return new Command.Push(
                push.key(),
                totals,
                Command.Scope.NAMED_FAMILIES,
                push.checked(),
                push.limits(),
                push.source(),
                push.imported());
    }

    private Outcome refuse(Command.Push push, Refusal refusal, int position, long sequence) {
        // After a limit, a failure time would fill the store further. After an import, it would blame a job that has
        // not pushed.
        boolean isImport = push.imported().isPresent() && delta.work().isBounded();
        if (!isImport
                && (refusal.cause() == Outcome.Cause.INCONSISTENT || refusal.cause() == Outcome.Cause.NOT_ADDABLE)) {
            fail(new Command.RecordFailure(push.key(), refusal.reason(), push.limits(), push.source()), sequence);
        }
        return new Outcome.Rejected(refusal.cause(), refusal.reason(), position);
    }

    /**
     * Sets the failure time of the group. As in the Pushgateway, a group that did not exist is created. Limits are an exception: clients whose
     * pushes all fail must not take the room of others.
     */
    void fail(Command.RecordFailure command, long sequence) {
        Group.Failure failure = new Group.Failure(timeNanos, command.reason(), command.source());
        if (delta.group(command.key()) != null) {
            delta.fail(command.key(), failure, sequence);
            return;
        }
        Rules rules = delta.rules().document();
        if (!command.limits().equals(StoreLimits.UNLIMITED)
                || delta.tooLong(command.key()).isPresent()
                || rules.limits(command.key(), delta.matching())) {
            return;
        }
        GroupsDelta.Savepoint before = delta.savepoint();
        delta.fail(command.key(), failure, sequence);
        // A twin of this key ({job="a"} and {job="a",instance=""}) may have the same two time series already.
        if (!delta.names().unexposed().isEmpty()) {
            delta.restore(before);
        }
    }
}
