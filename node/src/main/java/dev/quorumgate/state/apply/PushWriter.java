package dev.quorumgate.state.apply;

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
import dev.quorumgate.state.view.EntryWorkMeter;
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
    private final List<GroupingKey> changed = new ArrayList<>();
    private boolean hasAdded;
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
    GroupingKey changedBy(int position) {
        return delta.presentKey(changed.get(position));
    }

    boolean hasAdded() {
        return hasAdded;
    }

    /** Returns the first client hint that any of the written pushes produced. */
    Optional<Hint> hint() {
        return hint;
    }

    /**
     * Writes one push. Returns the reason if the push is rejected, or null on success.
     *
     * @param mayAdd false to replace the stored metrics even if an aggregation rule applies
     */
    @Nullable
    Refusal write(Command.Push push, boolean mayAdd, long sequence) {
        Optional<String> tooLong = delta.tooLong(push.key());
        if (tooLong.isPresent()) {
            return new Refusal(Outcome.Cause.TOO_LARGE, tooLong.get());
        }
        try {
            Optional<Aggregation> aggregation = mayAdd ? aggregationOf(push) : Optional.empty();
            push.families().forEach(family -> entry.work().allowFor(family, aggregation.isPresent()));
            if (!changed.isEmpty()) {
                entry.work().beginFurtherGroup();
            }
            DistributionTypeReconciler names = new DistributionTypeReconciler(entry, sequence);
            Refusal refusal = write(push.imported().isEmpty() ? names.fit(push) : push, aggregation, sequence);
            if (refusal == null && !names.warnings().isEmpty()) {
                hint = hint.or(() ->
                        Optional.of(new Hint.Treatment(names.warnings().get(0).text())));
                entry.runs().warned(changedBy(changed.size() - 1), names.warnings());
            }
            return refusal;
        } catch (NotAddableException e) {
            return Refusal.because(e);
        } catch (EntryWorkMeter.ExceededException e) {
            return Refusal.because(e, entry.work());
        }
    }

    private @Nullable Refusal write(Command.Push push, Optional<Aggregation> aggregation, long sequence)
            throws NotAddableException {
        if (aggregation.isPresent()) {
            hasAdded = true;
            return entry.format().addsBySeries()
                    ? add(push, aggregation.get(), sequence)
                    : addAsInFormat6(push, aggregation.get(), sequence);
        }
        changed.add(push.key());
        return new PushTransaction(entry, push, sequence).apply();
    }

    /**
     * Returns the aggregation settings for a push, or empty if it replaces the stored metrics. Without a rule, a push
     * replaces OTLP totals, unless it is an import that adds to them.
     */
    private Optional<Aggregation> aggregationOf(Command.Push push) {
        return push.imported().isPresent() ? delta.aggregationOfTotals(push.key()) : delta.aggregationOf(push.key());
    }

    private @Nullable Refusal add(Command.Push push, Aggregation aggregation, long sequence)
            throws NotAddableException {
        GroupingKey ofTotals = totals.keyFor(push.key(), aggregation);
        Increments increments = totals.incrementsOf(ofTotals, push.families(), aggregation);
        GroupingKey key = totals.fitKey(
                ofTotals, increments.all().stream().map(Increment::family).toList());
        Increment.Origin origin = push.imported().isPresent() ? Increment.Origin.TOTALS : Increment.Origin.PUSH;
        List<GroupFamily> written = new ArrayList<>();
        List<Warning> warnings = new ArrayList<>();
        for (Increment increment : increments.all()) {
            written.add(totals.add(delta.family(key, increment.family().name()), increment, origin, warnings::add));
        }
        hint = hint.or(() -> increments
                .hint()
                .or(() -> warnings.stream().findFirst().map(Warning::text))
                .map(Hint.Treatment::new));
        Refusal refusal = ofTotals(
                        push, key, written.stream().map(GroupFamily::family).toList(), sequence)
                .apply(written);
        if (refusal == null) {
            entry.runs().warned(delta.presentKey(key), warnings);
        }
        return refusal;
    }

    private @Nullable Refusal addAsInFormat6(Command.Push push, Aggregation aggregation, long sequence)
            throws NotAddableException {
        Function<String, Optional<MetricFamily>> stored =
                name -> Optional.ofNullable(delta.family(push.key(), name)).map(GroupFamily::family);
        return ofTotals(
                        push,
                        push.key(),
                        LegacySums.add(aggregation, push.families(), stored, entry.timeNanos()),
                        sequence)
                .apply();
    }

    /**
     * Creates the transaction that stores new totals. It always has POST semantics, because client libraries default to
     * PUT, which must not remove other senders' metrics.
     */
    private PushTransaction ofTotals(Command.Push push, GroupingKey key, List<MetricFamily> families, long sequence) {
        changed.add(key);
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
