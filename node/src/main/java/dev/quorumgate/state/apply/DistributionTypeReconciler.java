package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.Distributions;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.TypeConflictMessage;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the type conflict when a name is pushed as a summary but OTLP exports have stored it as a histogram, or vice
 * versa. A pushed summary that has no quantiles to lose is stored as a histogram. Any other such push is rejected, as
 * in the Pushgateway, so that one job never changes another's series. Single-use.
 */
final class DistributionTypeReconciler {
    /** The bytes that one work unit covers when a family is decoded and re-encoded. Part of the log format. */
    private static final long BYTES_PER_STEP = 4;

    private final EntryContext entry;
    private final GroupsDelta delta;
    private final long sequence;
    private final List<Warning> warnings = new ArrayList<>();

    DistributionTypeReconciler(EntryContext entry, long sequence) {
        this.entry = entry;
        this.delta = entry.groups();
        this.sequence = sequence;
    }

    private @Nullable FamilyIndexEntry findTypeConflict(MetricFamily pushed) {
        if (!delta.format().reconcilesDistributionTypes()
                || !pushed.type().hasSumAndCount()
                || pushed.metricCount() == 0) {
            return null;
        }
        FamilyIndexEntry indexEntry = delta.nameIndex().byName().get(pushed.name());
        return indexEntry != null && indexEntry.type() == Distributions.convertedType(pushed.type())
                ? indexEntry
                : null;
    }

    List<Warning> warnings() {
        return warnings;
    }

    /**
     * Resolves the type conflicts of a push, and returns the push to store. Before log format 13, this may convert
     * families in other groups, which the caller must roll back if the push is rejected.
     */
    Command.Push reconcile(Command.Push push) throws NotAddableException {
        List<MetricFamily> families = null;
        for (int i = 0; i < push.families().size(); i++) {
            FamilyIndexEntry indexEntry = findTypeConflict(push.families().get(i));
            if (indexEntry != null) {
                families = families == null ? new ArrayList<>(push.families()) : families;
                GroupingKey key = delta.resolveKey(push.key());
                families.set(
                        i,
                        delta.format().convertsOnlyWithoutLoss()
                                ? convertWithoutLoss(families.get(i), indexEntry, key, push.checked())
                                : reconcileInFormat12(families.get(i), indexEntry, key));
            }
        }
        return families == null
                ? push
                : new Command.Push(
                        push.key(),
                        families,
                        push.scope(),
                        push.checked(),
                        push.limits(),
                        push.source(),
                        push.imported());
    }

    /** Returns the groups that store a family. Excludes the pushed group, unless pushes to it are aggregated. */
    private List<Group> findGroupsWithFamily(FamilyIndexEntry indexEntry, GroupingKey pushedKey) {
        List<Group> holders = new ArrayList<>();
        entry.totals().spendWork(indexEntry.groupsWithType(indexEntry.type()).size());
        indexEntry.groupsWithType(indexEntry.type()).forEachEntry((key, duplicates) -> {
            if (!key.equals(pushedKey) || delta.aggregationOf(key).isPresent()) {
                holders.add(Objects.requireNonNull(delta.group(key)));
            }
        });
        return holders;
    }

    private MetricFamily convertWithoutLoss(
            MetricFamily pushed, FamilyIndexEntry indexEntry, GroupingKey key, boolean checksConsistency)
            throws NotAddableException {
        List<Group> holders = findGroupsWithFamily(indexEntry, key);
        boolean isExported = holders.stream().anyMatch(holder -> isExported(holder, pushed.name()));
        if (!isExported && (holders.isEmpty() || !hasConvertedSummaries(indexEntry, key, holders))) {
            return pushed; // the consistency check rejects a conflict with another push
        }
        // Quantiles are never added to a total, so an aggregated push loses nothing either.
        if (pushed.type() == MetricType.SUMMARY
                && (!Distributions.hasQuantiles(chargeForDecoding(pushed))
                        || delta.aggregationOf(key).isPresent())) {
            return Distributions.convertType(pushed);
        }
        if (checksConsistency) {
            throw new NotAddableException(TypeConflictMessage.formatForExport(pushed, indexEntry.type()));
        }
        return pushed;
    }

    private static boolean isExported(Group holder, String name) {
        return holder.hasExports()
                && Objects.requireNonNull(holder.families().get(name)).origin().isExport();
    }

    /**
     * Converts the totals to the pushed type if they have only a count and a sum. If they have buckets, converts the
     * pushed summary instead, which drops its quantiles.
     */
    private MetricFamily reconcileInFormat12(MetricFamily pushed, FamilyIndexEntry indexEntry, GroupingKey key)
            throws NotAddableException {
        List<Group> holders = findGroupsWithFamily(indexEntry, key);
        boolean exportsHaveBuckets = false;
        boolean canConvert = true;
        for (int i = 0; i < holders.size() && !exportsHaveBuckets; i++) {
            Group holder = holders.get(i);
            MetricFamily stored = holder.hasExports() ? chargeForDecoding(holder.metrics(pushed.name())) : null;
            exportsHaveBuckets = stored != null && Distributions.hasBuckets(stored);
            canConvert &= stored != null && !Distributions.hasQuantiles(stored);
        }
        if (exportsHaveBuckets || (!canConvert && hasConvertedSummaries(indexEntry, key, holders))) {
            if (Distributions.hasQuantiles(chargeForDecoding(pushed))) {
                warnings.add(new Warning(Warning.Kind.NO_QUANTILES, pushed.name()));
            }
            return Distributions.convertType(pushed);
        }
        // A conflict with another push is rejected, as in the Pushgateway.
        if (canConvert) {
            for (Group holder : holders) {
                convertStoredFamily(
                        holder, Objects.requireNonNull(holder.families().get(pushed.name())));
            }
        }
        return pushed;
    }

    /**
     * Returns whether any stored histogram of this name was converted from a summary. Converted summaries remain
     * histograms after the exports are deleted, and must not block each other.
     *
     * <p>They carry no marker. A histogram is assumed to be converted if it has no buckets, and either belongs to the
     * pushed group or was stored after another group had made the name a histogram.
     */
    private boolean hasConvertedSummaries(FamilyIndexEntry indexEntry, GroupingKey pushedKey, List<Group> holders)
            throws NotAddableException {
        if (indexEntry.type() != MetricType.HISTOGRAM || !delta.format().detectsConvertedSummaries()) {
            return false;
        }
        boolean isFound = isBucketlessHistogram(delta.family(pushedKey, indexEntry.name()));
        for (int i = 0; i < holders.size() && !isFound; i++) {
            GroupFamily stored =
                    Objects.requireNonNull(holders.get(i).families().get(indexEntry.name()));
            isFound =
                    stored.createdSequence() > indexEntry.groupsByType().get(0).since()
                            && isBucketlessHistogram(stored);
        }
        return isFound;
    }

    private boolean isBucketlessHistogram(@Nullable GroupFamily stored) throws NotAddableException {
        return stored != null
                && stored.metadata().type() == MetricType.HISTOGRAM
                && !Distributions.hasBuckets(chargeForDecoding(stored.family()));
    }

    private void convertStoredFamily(Group holder, GroupFamily stored) throws NotAddableException {
        MetricFamily converted = Distributions.convertType(chargeForDecoding(stored.family()));
        SeriesTree series = stored.tree();
        delta.write(
                holder,
                List.of(
                        series == null
                                ? new GroupFamily(converted, sequence, stored.pushedAtNanos(), stored.renewedNanos())
                                : new GroupFamily(
                                        converted.metadata(),
                                        series.withValuesOf(converted),
                                        sequence,
                                        stored.pushedAtNanos(),
                                        stored.renewedNanos())),
                List.of(),
                sequence);
    }

    private MetricFamily chargeForDecoding(MetricFamily family) {
        entry.totals().spendWork(family.metricCount() + family.byteCount() / BYTES_PER_STEP);
        return family;
    }
}
