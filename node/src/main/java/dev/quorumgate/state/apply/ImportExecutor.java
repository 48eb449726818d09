package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.ImportedKeys;
import dev.quorumgate.state.view.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies a push that is imported from another gateway. The later event wins: either the original push to that gateway,
 * or a local push or deletion. Single-use.
 */
final class ImportExecutor {
    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;
    private final Command.Push push;
    private final Command.ImportMetadata times;
    private final @Nullable Group group;

    /** The {@link ImportedKeys.Entry#sequence} of the group's previous import, or 0 if there was none. */
    private final long earlierImport;

    ImportExecutor(EntryContext entry, Caller caller, Command.Push push) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.push = push;
        this.times = push.imported().orElseThrow().withTimesCappedAt(entry.timeNanos());
        this.group = delta.group(delta.resolveKey(push.key()));
        this.earlierImport = entry.history().findImportRecord(push.key()).sequence();
    }

    Outcome apply() {
        Optional<Hint> effect = determineEffect();
        long importSequence = earlierImport;
        Outcome outcome = Outcome.ACCEPTED;
        if (effect.equals(Optional.of(Hint.OwnTotals.ADDED_TO))) {
            Refusal refusal = new PushWriter(entry).write(push, true, caller.sequence());
            outcome = refusal == null ? outcome : refusal.toOutcome(0);
            importSequence = ImportedKeys.Entry.ADDED;
        } else if (effect.isEmpty()
                || effect.get() == Hint.OwnTotals.REPLACED
                || effect.get() == Hint.OwnTotals.APART) {
            outcome = new PushExecutor(entry, caller).applyPush(push);
            importSequence = caller.sequence();
        }
        if (!(outcome instanceof Outcome.Accepted)) {
            return outcome;
        }
        if (entry.format().tracksImports()) {
            entry.history().recordImport(push.key(), importSequence);
        }
        return effect.isPresent() ? new Outcome.Accepted(0, effect) : outcome;
    }

    /**
     * Returns a hint that explains why the import is skipped or how it affects totals, or empty if the import is simply
     * stored.
     */
    private Optional<Hint> determineEffect() {
        boolean isPushedSince = group != null && group.pushTimeNanos() > times.pushedAtNanos();
        if (!entry.format().tracksImports()) {
            return isPushedSince ? Optional.of(new Hint.PushedSince()) : Optional.empty();
        }
        if (group != null && isAlreadyImported(group)) {
            return Optional.of(new Hint.Unchanged());
        }
        boolean isDeleted =
                entry.history().deletedAtNanos(push.key()) > times.pushedAtNanos() && !times.undoesDeletion();
        if (entry.totals()
                .resolveTotalsKey(push.key())
                .filter(this::overlapsLocalTotals)
                .isPresent()) {
            return Optional.of(isDeleted ? new Hint.DeletedSince() : effectOnTotals());
        }
        if (isPushedSince) {
            return Optional.of(new Hint.PushedSince());
        }
        if (isDeleted && (group == null || !group.wasPushed())) {
            return Optional.of(new Hint.DeletedSince());
        }
        if (!hasDroppedLabel()) {
            return Optional.empty();
        }
        return Optional.of(times.addsToTotals() && earlierImport == 0 ? Hint.OwnTotals.ADDED_TO : Hint.OwnTotals.APART);
    }

    private boolean hasDroppedLabel() {
        Set<String> dropped = delta.checkKeyLength(push.key()).isPresent()
                ? Set.of()
                : delta.aggregationOf(push.key())
                        .map(Aggregation::droppedLabels)
                        .orElse(Set.of());
        if (dropped.isEmpty()) {
            return false;
        }
        for (MetricFamily family : push.families()) {
            entry.workMeter().spendExempt(family.metricCount(), 4 * family.byteCount());
            for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
                if (metric.labels().stream()
                        .anyMatch(label ->
                                dropped.contains(label.name()) && !label.value().isEmpty())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether the imported counts are already mixed with locally pushed counts, or will be. */
    private boolean overlapsLocalTotals(GroupingKey keyOfTotals) {
        if (!keyOfTotals.equals(delta.resolveKey(push.key()))
                && (times.addsToTotals() || earlierImport == ImportedKeys.Entry.ADDED)) {
            return true;
        }
        return group != null && group.wasPushed() && (earlierImport == 0 || group.pushSequence() != earlierImport);
    }

    private Hint effectOnTotals() {
        if (times.addsToTotals()) {
            return earlierImport != 0 ? Hint.OwnTotals.IMPORTED_BEFORE : Hint.OwnTotals.ADDED_TO;
        }
        if (group != null && group.pushTimeNanos() <= times.pushedAtNanos()) {
            return Hint.OwnTotals.REPLACED;
        }
        return earlierImport != 0 ? Hint.OwnTotals.IMPORTED_BEFORE : Hint.OwnTotals.KEPT;
    }

    /**
     * Returns whether the group already has the imported metrics and timestamps. Comparing timestamps is not enough,
     * because an earlier import may have lacked some metrics.
     */
    private boolean isAlreadyImported(Group group) {
        List<MetricFamily> pushed =
                push.families().stream().filter(each -> each.metricCount() > 0).toList();
        // The source gateway reports its timestamps only with the precision of a gauge.
        if (group.isExpired()
                || PushTimeGauges.toSeconds(group.pushTimeNanos()) != PushTimeGauges.toSeconds(times.pushedAtNanos())
                || PushTimeGauges.toSeconds(group.failure().timeNanos())
                        < PushTimeGauges.toSeconds(times.failedAtNanos())
                || group.families().size() != pushed.size()) {
            return false;
        }
        entry.workMeter().spendExempt(pushed.size(), group.families().workToUnpack());
        pushed.forEach(family -> entry.workMeter().spendExempt(0, family.byteCount()));
        return group.families().toList().stream()
                .map(GroupFamily::family)
                .toList()
                .equals(pushed);
    }
}
