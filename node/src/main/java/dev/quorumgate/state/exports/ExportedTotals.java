package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.Distributions;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.Increments;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.EntryWorkMeter;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.GroupFamily;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds exported values to a metric's stored series, converting between summary and histogram if the name is already
 * stored with the other type.
 */
record ExportedTotals(EntryContext entry, Aggregation aggregation, Consumer<Warning> warnings) {
    /**
     * Adds values whose name may be used by both a summary and a histogram. The values are converted to the stored
     * type, unless they have buckets and only this group stores the summary, which then becomes a histogram.
     */
    GroupFamily addUnderSharedName(
            @Nullable GroupFamily stored, MetricFamily values, GaugeMode mode, Increment.Origin origin)
            throws NotAddableException {
        FamilyIndexEntry shared = entry.groups().names().byName().get(values.name());
        MetricType other = Distributions.otherType(values.type());
        boolean isOther = stored != null ? stored.metadata().type() == other : shared != null && shared.type() == other;
        if (!values.type().hasSumAndCount() || !isOther) {
            return add(stored, values, mode, origin);
        }
        if (Distributions.hasBuckets(values)) {
            if (stored != null && (shared == null || shared.holdersOf(other).size() <= 1)) {
                entry.work().spendExcused(EntryWorkMeter.Kind.TOTALS, stored.byteCount() / 8, 0);
                MetricFamily histogram = Distributions.asTheOther(stored.family());
                return add(
                        new GroupFamily(
                                histogram, 0, entry.timeNanos(), entry.groups().renewal()),
                        values,
                        mode,
                        origin);
            }
            warnings.accept(new Warning(Warning.Kind.NO_BUCKETS, values.name()));
        }
        return add(stored, Distributions.asTheOther(values), mode, origin);
    }

    GroupFamily add(@Nullable GroupFamily stored, MetricFamily values, GaugeMode mode, Increment.Origin origin)
            throws NotAddableException {
        return entry.totals().add(stored, increment(values, mode), origin, warnings);
    }

    /** Returns the stored series to which the given data points belong. */
    SeriesTree storedAmong(@Nullable GroupFamily stored, MetricFamily sent) {
        return entry.totals()
                .seriesOf(stored)
                .among(increment(sent, GaugeMode.LAST).family(), entry.totals()::spend);
    }

    private Increment increment(MetricFamily family, GaugeMode mode) {
        return Increments.relabelled(new Increment(family, mode, false), aggregation, entry.totals()::spend);
    }
}
