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
import dev.quorumgate.state.view.EntryWorkLimiter;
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
    GroupFamily addWithTypeConversion(
            @Nullable GroupFamily stored, MetricFamily values, GaugeMode mode, Increment.Origin origin)
            throws NotAddableException {
        FamilyIndexEntry indexEntry = entry.groups().nameIndex().byName().get(values.name());
        MetricType otherType = Distributions.convertedType(values.type());
        boolean hasOtherType = stored != null
                ? stored.metadata().type() == otherType
                : indexEntry != null && indexEntry.type() == otherType;
        if (!values.type().hasSumAndCount() || !hasOtherType) {
            return add(stored, values, mode, origin);
        }
        if (Distributions.hasBuckets(values)) {
            if (stored != null
                    && (indexEntry == null
                            || indexEntry.groupsWithType(otherType).size() <= 1)) {
                entry.workMeter().spendExempt(EntryWorkLimiter.Kind.TOTALS, stored.byteCount() / 8, 0);
                MetricFamily histogram = Distributions.convertType(stored.family());
                return add(
                        new GroupFamily(
                                histogram, 0, entry.timeNanos(), entry.groups().renewalNanos()),
                        values,
                        mode,
                        origin);
            }
            warnings.accept(new Warning(Warning.Kind.NO_BUCKETS, values.name()));
        }
        return add(stored, Distributions.convertType(values), mode, origin);
    }

    GroupFamily add(@Nullable GroupFamily stored, MetricFamily values, GaugeMode mode, Increment.Origin origin)
            throws NotAddableException {
        return entry.totals().add(stored, toIncrement(values, mode), origin, warnings);
    }

    /** Returns the stored series to which the given data points belong. */
    SeriesTree findStoredSeries(@Nullable GroupFamily stored, MetricFamily sent) {
        return entry.totals()
                .toSeriesTree(stored)
                .intersect(toIncrement(sent, GaugeMode.LAST).family(), entry.totals()::spendWork);
    }

    private Increment toIncrement(MetricFamily family, GaugeMode mode) {
        return Increments.relabelForTotals(new Increment(family, mode, false), aggregation, entry.totals()::spendWork);
    }
}
