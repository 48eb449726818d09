package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.FamilyOrigin;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.runs.PingGauges;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.ImportedKeys;
import dev.quorumgate.state.view.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies a push that is imported from another gateway. The later event wins: either the original push to that gateway,
 * or a local push or deletion. Counts are the exception, because neither side contains the other's: an import that
 * cannot keep both is rejected. Single-use.
 */
final class ImportExecutor {
    private static final Outcome NEEDS_ADDING = new Outcome.Rejected(
            Outcome.Cause.NOT_ADDABLE,
            Reason.of(
                    "the group has totals that were pushed to this cluster; --add-to-totals adds the imported counts to them"),
            0);
    private static final Outcome CANNOT_ADD_AGAIN = new Outcome.Rejected(
            Outcome.Cause.NOT_ADDABLE,
            Reason.of(
                    "the group has changed both here and on the source since its last import, and --add-to-totals adds a group only once; push the missing counts yourself"),
            0);

    private static final Pattern UNTYPED_COUNT = Pattern.compile("_(total|count|sum|bucket)$");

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
        if (entry.format().rejectsImportsThatLoseCounts()) {
            if (effect.equals(Optional.of(Hint.OwnTotals.KEPT))
                    || effect.equals(Optional.of(Hint.OwnTotals.REPLACED))) {
                return earlierImport == 0 ? NEEDS_ADDING : CANNOT_ADD_AGAIN;
            }
            if (effect.equals(Optional.of(Hint.OwnTotals.IMPORTED_BEFORE)) && hasChangedSinceImport()) {
                return CANNOT_ADD_AGAIN;
            }
        }
        long importSequence = earlierImport;
        Outcome outcome = Outcome.ACCEPTED;
        if (effect.equals(Optional.of(Hint.OwnTotals.ADDED_TO))) {
            Refusal refusal = new PushWriter(entry).write(withoutLocallyPushedMetrics(), true, caller.sequence());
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
        boolean isCopied = importSequence != earlierImport;
        if (isCopied && entry.format().rejectsImportsThatLoseCounts()) {
            entry.history().recordImport(push.key(), importSequence, sourceVersion());
        } else if (entry.format().tracksImports()) {
            entry.history().recordImport(push.key(), importSequence);
        }
        return effect.isPresent() ? new Outcome.Accepted(0, effect) : outcome;
    }

    /**
     * Returns a hint that explains why the import is skipped or how it affects totals, or empty if the import is simply
     * stored.
     */
    private Optional<Hint> determineEffect() {
        boolean isBesideExports =
                hasExportsWithoutRule() && push.families().stream().noneMatch(this::isExportedTotal);
        boolean isPushedSince = group != null
                && (isBesideExports ? hasLaterPushedMetric(group) : group.pushTimeNanos() > times.pushedAtNanos());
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
                .filter(key -> !isBesideExports && overlapsLocalTotals(key))
                .filter(any -> isDeleted || !losesOnlyLastValues(isPushedSince))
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

    /** Returns whether only the exported families of the group are totals. */
    private boolean hasExportsWithoutRule() {
        return entry.format().recordsFamilyOrigins()
                && group != null
                && group.hasExports()
                && delta.aggregationOf(group.key()).isEmpty();
    }

    private @Nullable GroupFamily findStored(MetricFamily imported) {
        entry.workMeter().spendExempt(1, 0);
        return group == null ? null : group.families().get(imported.name());
    }

    private boolean isExportedTotal(MetricFamily imported) {
        GroupFamily stored = findStored(imported);
        return stored != null && stored.origin() == FamilyOrigin.EXPORTED_TOTAL;
    }

    /** Returns whether the import would replace a later value. Exports also advance the group's push time. */
    private boolean hasLaterPushedMetric(Group stored) {
        entry.workMeter()
                .spendExempt(stored.families().size(), stored.families().workToUnpack());
        Set<String> names = push.families().stream().map(MetricFamily::name).collect(Collectors.toSet());
        return stored.families().toList().stream()
                .anyMatch(family -> family.pushedAtNanos() > times.pushedAtNanos()
                        && (!family.origin().isExport() || names.contains(family.name())));
    }

    /** Returns the families to add. Beside exported totals, a counter that a client pushes is a last value. */
    private Command.Push withoutLocallyPushedMetrics() {
        if (!hasExportsWithoutRule()) {
            return push;
        }
        List<MetricFamily> added = push.families().stream()
                .filter(family -> findStored(family) == null || isExportedTotal(family))
                .toList();
        return new Command.Push(
                push.key(), added, push.scope(), push.checked(), push.limits(), push.source(), push.imported());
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

    /** Returns whether the later push can simply win, because the other side has no counts. */
    private boolean losesOnlyLastValues(boolean isPushedSince) {
        if (!entry.format().rejectsImportsThatLoseCounts()
                || times.addsToTotals()
                || earlierImport == ImportedKeys.Entry.ADDED
                || group == null) {
            return false;
        }
        if (isPushedSince) {
            return !hasCounts(push.families());
        }
        entry.workMeter().spendExempt(group.families().size(), group.families().workToUnpack());
        return !group.hasExports()
                && !hasCounts(group.families().toList().stream()
                        .filter(family -> !PingGauges.isPingGauge(family.name()))
                        .map(GroupFamily::family)
                        .toList());
    }

    /** Returns whether any family may accumulate its pushes, rather than keep the last one. */
    private boolean hasCounts(List<MetricFamily> families) {
        Aggregation aggregation = delta.aggregationOfTotals(push.key()).orElse(Aggregation.DEFAULT);
        entry.workMeter()
                .spendExempt((long) families.size() * (1 + aggregation.gauges().size()), 0);
        return families.stream()
                .anyMatch(family -> GaugeMode.isIgnoredFor(family.type())
                        || !Increment.of(family, aggregation).mode().keepsLastValue()
                        || (family.type() == MetricType.UNTYPED
                                && UNTYPED_COUNT.matcher(family.name()).find()));
    }

    /** Returns whether the source has counts that the group's earlier import did not copy. */
    private boolean hasChangedSinceImport() {
        ImportedKeys.SourceVersion imported =
                entry.history().findImportRecord(push.key()).version();
        boolean hasChanged = imported.equals(ImportedKeys.SourceVersion.UNKNOWN)
                ? group != null && group.pushTimeNanos() < times.pushedAtNanos()
                : sourceVersion().mayAddTo(imported);
        return hasChanged && hasCounts(push.families());
    }

    private ImportedKeys.SourceVersion sourceVersion() {
        // The capped time would differ between imports if the source's clock is ahead.
        return new ImportedKeys.SourceVersion(
                PushTimeGauges.toSeconds(push.imported().orElseThrow().pushedAtNanos()),
                push.families().stream().mapToLong(MetricFamily::metricCount).sum());
    }

    private Hint effectOnTotals() {
        if (times.addsToTotals()) {
            return earlierImport != 0 ? Hint.OwnTotals.IMPORTED_BEFORE : Hint.OwnTotals.ADDED_TO;
        }
        boolean isRepeated = entry.format().rejectsImportsThatLoseCounts()
                && !sourceVersion()
                        .mayAddTo(entry.history().findImportRecord(push.key()).version());
        if (!isRepeated && group != null && group.pushTimeNanos() <= times.pushedAtNanos()) {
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
