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

/** Adds the values of an export to the stored series of their metric, with the type that its name has in other groups. */
record ExportedTotals(EntryContext entry, Aggregation aggregation, Consumer<Warning> warnings) {
    /** A summary and a histogram can share a name. The later one takes the type of the other, unless it can give that one buckets. */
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

    /** Returns the stored series to which these points belong. */
    SeriesTree storedAmong(@Nullable GroupFamily stored, MetricFamily sent) {
        return entry.totals()
                .seriesOf(stored)
                .among(increment(sent, GaugeMode.LAST).family(), entry.totals()::spend);
    }

    private Increment increment(MetricFamily family, GaugeMode mode) {
        return Increments.relabelled(new Increment(family, mode, false), aggregation, entry.totals()::spend);
    }
}
