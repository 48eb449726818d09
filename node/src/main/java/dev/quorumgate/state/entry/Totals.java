package dev.quorumgate.state.entry;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.BucketMergePolicy;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.Increments;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.GroupFamily;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds increments to stored totals, and resolves which group holds the totals for a grouping key. It reads only the
 * series that change, so the cost does not grow with the family's size.
 */
public final class Totals {
    /** Decoding one byte of labels counts as this many bytes toward a log entry's work limit. */
    private static final long DECODED_LABEL_BYTES = 4;

    private static final String BUCKET_LABEL = "le";

    private final GroupsDelta delta;
    private final EntryWorkLimiter work;
    private final long timeNanos;

    public Totals(GroupsDelta delta, long timeNanos) {
        this.delta = delta;
        this.work = delta.workMeter();
        this.timeNanos = timeNanos;
    }

    /**
     * Returns the key of the group that holds the totals for pushes to the given key. A key with {@code instance=""}
     * and the same key without that label would produce the same series, so whichever group exists is used.
     */
    public GroupingKey resolveTotalsKey(GroupingKey pushed, Aggregation aggregation) {
        GroupingKey key = aggregation.keyOfTotals(pushed);
        if (key.hasLabel("instance") || delta.group(key) != null) {
            return key;
        }
        GroupingKey keyWithInstance = withDefaultInstance(key);
        return delta.group(keyWithInstance) == null ? key : keyWithInstance;
    }

    /**
     * Returns the key of the group that holds the totals under the current rules. Returns empty if pushes to the given
     * key are not aggregated, or the log format cannot drop labels.
     */
    public Optional<GroupingKey> resolveTotalsKey(GroupingKey pushed) {
        return !delta.format().aggregatesPerSeries()
                        || delta.checkKeyLength(pushed).isPresent()
                ? Optional.empty()
                : delta.aggregationOfTotals(pushed).map(rule -> resolveTotalsKey(pushed, rule));
    }

    /**
     * Returns the key under which the given series can be stored: {@code key} without the labels that any series lacks.
     * The duplicate search requires every series to carry its grouping labels. If a group exists under the resulting
     * key plus {@code instance=""}, that group is renamed.
     */
    public GroupingKey adjustKeyToSeries(GroupingKey key, List<MetricFamily> families) {
        if (!delta.format().enforcesGroupingLabels()) {
            return key;
        }
        GroupingKey adjusted = key;
        for (Label label : key.labels()) {
            if (canBeMissingFromSeries(label)
                    && !families.stream().allMatch(family -> allSeriesHaveLabel(family, label))) {
                adjusted = adjusted.withoutLabel(label);
            }
        }
        if (adjusted.equals(key) || delta.group(adjusted) != null) {
            return adjusted;
        }
        GroupingKey withoutInstance = adjusted.withoutLabel(GroupingKey.NO_INSTANCE);
        Optional.ofNullable(delta.group(withDefaultInstance(withoutInstance)))
                .ifPresent(delta::removeEmptyInstanceLabel);
        return withoutInstance;
    }

    /** Returns the key with {@code instance=""} added, unless it already has an instance label. */
    public static GroupingKey withDefaultInstance(GroupingKey key) {
        return GroupingKey.of(PushTimeGauges.seriesLabels(key));
    }

    /**
     * Returns whether a total's series can lack the grouping label. This applies to {@code instance=""}, and to
     * {@code le}, which format 7 converted to a bucket bound.
     */
    public static boolean canBeMissingFromSeries(Label label) {
        return label.equals(GroupingKey.NO_INSTANCE) || label.name().equals(BUCKET_LABEL);
    }

    private boolean allSeriesHaveLabel(MetricFamily family, Label label) {
        work.spendExempt(EntryWorkLimiter.Kind.TOTALS, family.metricCount(), DECODED_LABEL_BYTES * family.byteCount());
        for (MetricCursor series = family.cursor(); series.nextMetric(); ) {
            if (!series.labels().contains(label)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the key of the group that a push with this key changes. */
    public GroupingKey resolveTargetKey(GroupingKey pushed) {
        return resolveTotalsKey(pushed).orElseGet(() -> delta.resolveKey(pushed));
    }

    public Increments toIncrements(GroupingKey key, List<MetricFamily> pushed, Aggregation aggregation)
            throws NotAddableException {
        return Increments.of(
                pushed,
                aggregation,
                !(delta.format().enforcesGroupingLabels() && key.hasLabel(BUCKET_LABEL)),
                name -> Optional.ofNullable(delta.nameIndex().byName().get(name))
                        .map(FamilyIndexEntry::type),
                this::spendWork);
    }

    /** Returns the stored family with the increment added. The TTL of each changed series is renewed. */
    public GroupFamily add(
            @Nullable GroupFamily stored, Increment increment, Increment.Origin origin, Consumer<Warning> warnings)
            throws NotAddableException {
        MetricFamily pushed = increment.family();
        SeriesTree series = toSeriesTree(stored);
        MetricFamily before = series.intersect(pushed, this::spendWork)
                .asFamily(stored == null ? pushed.metadata() : stored.metadata());
        Optional<BucketMergePolicy> bucketPolicy = bucketMergePolicy()
                .map(any -> new BucketMergePolicy(
                        origin != Increment.Origin.TOTALS,
                        kind -> warnings.accept(new Warning(kind, pushed.name())),
                        this::spendWork));
        MetricFamily after = increment.addTo(before.mergeChunks(), origin, timeNanos, bucketPolicy, this::spendWork);
        boolean isPush = stored == null || origin != Increment.Origin.TOTALS;
        SeriesTree kept =
                origin != Increment.Origin.TOTALS && increment.replacesAllSeries(before) ? SeriesTree.EMPTY : series;
        return compact(new GroupFamily(
                after.metadata(),
                kept.with(toRenewedSeries(after), this::spendWork),
                0,
                isPush ? timeNanos : Objects.requireNonNull(stored).pushedAtNanos(),
                stored == null || stored.tree() == null ? 0 : stored.renewedNanos()));
    }

    public Optional<BucketMergePolicy> bucketMergePolicy() {
        return Optional.of(new BucketMergePolicy(false, kind -> {}, this::spendWork))
                .filter(any -> delta.format().supportsBucketChanges());
    }

    /** Converts a family to a series tree in which each series' TTL starts now. */
    public SeriesTree toRenewedSeries(MetricFamily family) {
        return SeriesTree.of(family, delta.renewalNanos(), this::spendWork);
    }

    /**
     * Returns a family's series as a tree. A family stored as an array is converted, at a cost bounded by the push size
     * limit.
     */
    public SeriesTree toSeriesTree(@Nullable GroupFamily family) {
        if (family == null) {
            return SeriesTree.EMPTY;
        }
        SeriesTree tree = family.tree();
        long renewedNanos =
                delta.renewalNanos() == 0 ? 0 : delta.rules().clock().renewalTimeOf(family);
        return tree != null
                ? tree
                : SeriesTree.of(
                        family.family(),
                        renewedNanos,
                        steps -> work.spendExempt(EntryWorkLimiter.Kind.TOTALS, steps, 0));
    }

    public GroupFamily compact(GroupFamily family) {
        return family.compact(delta.rules().document().expiresSeries());
    }

    public void spendWork(long steps) {
        work.spend(EntryWorkLimiter.Kind.TOTALS, steps, 0);
    }
}
