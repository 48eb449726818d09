package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.Increments;
import dev.quorumgate.metrics.sum.LegacySums;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.EntryWork;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.IdempotencyKeys;
import dev.quorumgate.state.view.ImportedKeys;
import dev.quorumgate.state.view.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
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
    private final Totals totals;
    private final long timeNanos;

    /** The first hint about the pushes of the current command. */
    private Optional<Hint> hint = Optional.empty();

    PushExecutor(GroupsDelta delta, HistoryDelta history, long timeNanos) {
        this.delta = delta;
        this.history = history;
        this.totals = new Totals(delta, timeNanos);
        this.timeNanos = timeNanos;
    }

    Outcome one(Command.Push push, Optional<UUID> idempotencyKey, long sequence) {
        return push.imported().isPresent()
                ? imported(push, push.imported().get().notAfter(timeNanos), idempotencyKey, sequence)
                : pushed(push, idempotencyKey, sequence);
    }

    private Outcome imported(Command.Push push, Command.Times times, Optional<UUID> idempotencyKey, long sequence) {
        Optional<GroupingKey> keyOfTotals = delta.tooLong(push.key()).isPresent()
                ? Optional.empty()
                : ruleOf(push.key()).map(rule -> totals.keyFor(push.key(), rule));
        Optional<Hint> effect = new ImportCheck(delta, history).effectOf(push, times, keyOfTotals);
        long stored = history.importOf(push.key()).sequence();
        Outcome outcome = Outcome.ACCEPTED;
        if (effect.equals(Optional.of(Hint.OwnTotals.ADDED_TO))) {
            Refusal refusal = store(push, any -> ruleOf(push.key()), false, sequence);
            outcome = refusal == null ? outcome : refuse(push, refusal, 0, sequence);
            stored = ImportedKeys.Entry.ADDED;
        } else if (effect.isEmpty() || effect.get() == Hint.OwnTotals.REPLACED) {
            outcome = pushed(push, idempotencyKey, sequence);
            stored = sequence;
        }
        if (!(outcome instanceof Outcome.Accepted)) {
            return outcome;
        }
        if (delta.work().isBounded()) {
            history.imported(push.key(), stored);
        }
        return effect.isPresent() ? new Outcome.Accepted(0, effect) : outcome;
    }

    private Outcome pushed(Command.Push push, Optional<UUID> idempotencyKey, long sequence) {
        Outcome outcome = all(List.of(push), idempotencyKey, sequence);
        if (!outcome.equals(Outcome.ACCEPTED) || push.scope() != Command.Scope.GROUP) {
            return outcome;
        }
        return Optional.ofNullable(delta.group(push.key()))
                .flatMap(group -> group.sources().otherHost())
                .filter(any -> aggregationOf(push).isEmpty())
                .<Outcome>map(host -> new Outcome.Accepted(0, Optional.of(new Hint.AlternatingSources(host))))
                .orElse(outcome);
    }

    /** Applies all pushes or none. They get consecutive sequence numbers. */
    Outcome all(List<Command.Push> pushes, Optional<UUID> idempotencyKey, long firstSequence) {
        Optional<UUID> id = idempotencyKey.map(key -> IdempotencyKeys.idOf(key, pushes));
        // Once its rule is removed, a push replaces the group, whatever was added before. Format 6 overlooks that.
        Optional<IdempotencyKeys.Use> earlier =
                id.flatMap(history::use).filter(use -> !delta.work().isBounded() || addUp(pushes));
        if (earlier.isPresent()) {
            return earlier.get().fingerprint() == IdempotencyKeys.fingerprint(pushes) ? REPEATED : KEY_REUSED;
        }
        hint = Optional.empty();
        GroupsDelta.Savepoint before = delta.savepoint();
        for (int i = 0; i < pushes.size(); i++) {
            Refusal refusal = store(pushes.get(i), this::aggregationOf, i > 0, firstSequence + i);
            if (refusal != null) {
                delta.restore(before);
                return refuse(pushes.get(i), refusal, i, firstSequence + i);
            }
        }
        pushes.stream()
                .filter(push -> push.imported().isEmpty())
                .forEach(push -> history.pushed(keyOfTotals(push.key())));
        if (id.isPresent() && addUp(pushes)) {
            history.used(
                    new IdempotencyKeys.Use(id.get(), IdempotencyKeys.fingerprint(pushes), firstSequence, timeNanos));
        }
        return hint.isEmpty() ? Outcome.ACCEPTED : new Outcome.Accepted(0, hint);
    }

    private boolean addUp(List<Command.Push> pushes) {
        return pushes.stream().anyMatch(push -> aggregationOf(push).isPresent());
    }

    private @Nullable Refusal store(
            Command.Push push, Function<Command.Push, Optional<Aggregation>> rule, boolean isFurther, long sequence) {
        Optional<String> tooLong = delta.tooLong(push.key());
        if (tooLong.isPresent()) {
            return new Refusal(Outcome.Cause.TOO_LARGE, tooLong.get());
        }
        try {
            Optional<Aggregation> aggregation = rule.apply(push);
            push.families().forEach(family -> delta.work().allowFor(family, aggregation.isPresent()));
            if (isFurther) {
                delta.work().beginFurtherGroup();
            }
            return aggregation.isPresent()
                    ? add(push, aggregation.get(), sequence)
                    : new PushTransaction(delta, push, sequence, timeNanos).apply();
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
        return push.imported().isPresent() ? Optional.empty() : ruleOf(push.key());
    }

    private Optional<Aggregation> ruleOf(GroupingKey key) {
        return delta.rules().document().aggregationOf(key, delta.matching());
    }

    /** Returns the key of the group that pushes with this key change. */
    private GroupingKey keyOfTotals(GroupingKey key) {
        return delta.work().isBounded()
                ? ruleOf(key).map(rule -> totals.keyFor(key, rule)).orElse(key)
                : key;
    }

    private @Nullable Refusal add(Command.Push push, Aggregation aggregation, long sequence)
            throws NotAddableException {
        if (!delta.work().isBounded()) {
            Function<String, Optional<MetricFamily>> stored =
                    name -> Optional.ofNullable(delta.family(push.key(), name)).map(GroupFamily::family);
            return ofTotals(push, push.key(), LegacySums.add(aggregation, push.families(), stored, timeNanos), sequence)
                    .apply();
        }
        GroupingKey key = totals.keyFor(push.key(), aggregation);
        Increments increments = totals.incrementsOf(push.families(), aggregation);
        Increment.Origin origin = push.imported().isPresent() ? Increment.Origin.TOTALS : Increment.Origin.PUSH;
        List<GroupFamily> written = new ArrayList<>();
        for (Increment increment : increments.all()) {
            written.add(totals.add(delta.family(key, increment.family().name()), increment, origin));
        }
        hint = hint.or(() -> increments.hint().map(Hint.Treatment::new));
        return ofTotals(push, key, written.stream().map(GroupFamily::family).toList(), sequence)
                .apply(written);
    }

    /** Client libraries use PUT by default, which must not remove the metrics of other senders. */
    private PushTransaction ofTotals(Command.Push push, GroupingKey key, List<MetricFamily> families, long sequence) {
        Command.Push post = new Command.Push(
                key,
                families,
                Command.Scope.NAMED_FAMILIES,
                push.checked(),
                push.limits(),
                push.source(),
                Optional.empty());
        return new PushTransaction(delta, post, sequence, timeNanos);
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
        GroupingKey key = delta.tooLong(command.key()).isPresent() ? command.key() : keyOfTotals(command.key());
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
