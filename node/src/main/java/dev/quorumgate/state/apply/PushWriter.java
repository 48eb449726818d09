package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.Increments;
import dev.quorumgate.metrics.sum.LegacySums;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.PushTransaction;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes the pushes of one command, each in a {@link PushTransaction}. A push replaces the stored metrics, or is added
 * to them if an aggregation rule applies. Single-use.
 */
final class PushWriter {
    private final EntryContext entry;
    private final GroupsDelta delta;
    private final Totals totals;
    private final List<GroupingKey> changedKeys = new ArrayList<>();
    private Optional<String> aggregatedJob = Optional.empty();
    private Optional<Hint> hint = Optional.empty();

    PushWriter(EntryContext entry) {
        this.entry = entry;
        this.delta = entry.groups();
        this.totals = entry.totals();
    }

    /**
     * Returns the key of the group that the push at this position changed. It differs from the pushed key if
     * aggregation dropped labels.
     */
    GroupingKey changedKeyAt(int position) {
        return delta.resolveKey(changedKeys.get(position));
    }

    /** Returns the job of the first push that was added to totals. */
    Optional<String> aggregatedJob() {
        return aggregatedJob;
    }

    /** Returns the first client hint that any of the written pushes produced. */
    Optional<Hint> hint() {
        return hint;
    }

    /**
     * Writes one push. Returns the reason if the push is rejected, or null on success.
     *
     * @param canAggregate false to replace the stored metrics even if an aggregation rule applies
     */
    @Nullable
    Refusal write(Command.Push push, boolean canAggregate, long sequence) {
        Optional<Reason> lengthError = delta.checkKeyLength(push.key());
        if (lengthError.isPresent()) {
            return new Refusal(Outcome.Cause.TOO_LARGE, lengthError.get());
        }
        try {
            Optional<Aggregation> aggregation = canAggregate ? aggregationOf(push) : Optional.empty();
            push.families().forEach(family -> entry.workMeter().raiseLimitFor(family, aggregation.isPresent()));
            if (!changedKeys.isEmpty()) {
                entry.workMeter().beginNextAtomicGroup();
            }
            DistributionTypeReconciler reconciler = new DistributionTypeReconciler(entry, sequence);
            Refusal refusal =
                    write(push.imported().isEmpty() ? reconciler.reconcile(push) : push, aggregation, sequence);
            if (refusal == null && !reconciler.warnings().isEmpty()) {
                hint = hint.or(() -> Optional.of(
                        new Hint.MetricNotice(reconciler.warnings().get(0).formatMessage())));
                entry.runRecorder().recordWarnings(changedKeyAt(changedKeys.size() - 1), reconciler.warnings());
            }
            return refusal;
        } catch (NotAddableException e) {
            return Refusal.from(e);
        } catch (EntryWorkLimiter.LimitExceededException e) {
            return Refusal.from(e, entry.workMeter());
        }
    }

    private @Nullable Refusal write(Command.Push push, Optional<Aggregation> aggregation, long sequence)
            throws NotAddableException {
        if (aggregation.isPresent()) {
            aggregatedJob = aggregatedJob.or(() -> Optional.of(push.key().job()));
            return entry.format().aggregatesPerSeries()
                    ? aggregate(push, aggregation.get(), sequence)
                    : aggregateInFormat6(push, aggregation.get(), sequence);
        }
        changedKeys.add(push.key());
        return new PushTransaction(entry, push, sequence).apply();
    }

    /**
     * Returns the aggregation settings for a push, or empty if it replaces the stored metrics. Without a rule, only
     * an import can add to OTLP totals.
     */
    private Optional<Aggregation> aggregationOf(Command.Push push) {
        return push.imported().isPresent() ? delta.aggregationOfTotals(push.key()) : delta.aggregationOf(push.key());
    }

    private @Nullable Refusal aggregate(Command.Push push, Aggregation aggregation, long sequence)
            throws NotAddableException {
        GroupingKey totalsKey = totals.resolveTotalsKey(push.key(), aggregation);
        Increments increments = totals.toIncrements(totalsKey, push.families(), aggregation);
        GroupingKey key = totals.adjustKeyToSeries(
                totalsKey,
                increments.sortedByName().stream().map(Increment::family).toList());
        Increment.Origin origin = push.imported().isPresent() ? Increment.Origin.TOTALS : Increment.Origin.PUSH;
        List<GroupFamily> written = new ArrayList<>();
        List<Warning> warnings = new ArrayList<>();
        for (Increment increment : increments.sortedByName()) {
            written.add(totals.add(delta.family(key, increment.family().name()), increment, origin, warnings::add));
        }
        hint = hint.or(() -> increments
                .hint()
                .or(() -> warnings.stream().findFirst().map(Warning::formatMessage))
                .map(Hint.MetricNotice::new));
        Refusal refusal = newTotalsTransaction(
                        push, key, written.stream().map(GroupFamily::family).toList(), sequence)
                .apply(written);
        if (refusal == null) {
            entry.runRecorder().recordWarnings(delta.resolveKey(key), warnings);
        }
        return refusal;
    }

    private @Nullable Refusal aggregateInFormat6(Command.Push push, Aggregation aggregation, long sequence)
            throws NotAddableException {
        Function<String, Optional<MetricFamily>> stored =
                name -> Optional.ofNullable(delta.family(push.key(), name)).map(GroupFamily::family);
        return newTotalsTransaction(
                        push,
                        push.key(),
                        LegacySums.addToTotals(aggregation, push.families(), stored, entry.timeNanos()),
                        sequence)
                .apply();
    }

    /**
     * Creates the transaction that stores new totals. It always has POST semantics, because client libraries default to
     * PUT, which must not remove other senders' metrics.
     */
    private PushTransaction newTotalsTransaction(
            Command.Push push, GroupingKey key, List<MetricFamily> families, long sequence) {
        changedKeys.add(key);
        Command.Push post = new Command.Push(
                key,
                families,
                Command.Scope.NAMED_FAMILIES,
                push.checked(),
                push.limits(),
                push.source(),
                Optional.empty());
        return new PushTransaction(entry, post, sequence);
    }
}
