package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.Distributions;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Command;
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
 * versa. Totals that have only a count and a sum are converted to the pushed type without loss. If the totals have
 * buckets, the pushed summary is converted to a histogram instead. Single-use.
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

    private @Nullable FamilyIndexEntry withOtherType(MetricFamily pushed) {
        if (!delta.format().sharesNamesWithExports() || !pushed.type().hasSumAndCount() || pushed.metricCount() == 0) {
            return null;
        }
        FamilyIndexEntry shared = delta.names().byName().get(pushed.name());
        return shared != null && shared.type() == Distributions.otherType(pushed.type()) ? shared : null;
    }

    List<Warning> warnings() {
        return warnings;
    }

    /**
     * Resolves the type conflicts of a push, and returns the push to store. May convert families in other groups, which
     * the caller must roll back if the push is rejected.
     */
    Command.Push fit(Command.Push push) throws NotAddableException {
        List<MetricFamily> families = null;
        for (int i = 0; i < push.families().size(); i++) {
            FamilyIndexEntry shared = withOtherType(push.families().get(i));
            if (shared != null) {
                families = families == null ? new ArrayList<>(push.families()) : families;
                families.set(i, fit(families.get(i), shared, delta.presentKey(push.key())));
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
    private List<Group> holders(FamilyIndexEntry shared, GroupingKey pushed) {
        List<Group> holders = new ArrayList<>();
        entry.totals().spend(shared.holdersOf(shared.type()).size());
        shared.holdersOf(shared.type()).forEachEntry((key, duplicates) -> {
            if (!key.equals(pushed) || delta.aggregationOf(key).isPresent()) {
                holders.add(Objects.requireNonNull(delta.group(key)));
            }
        });
        return holders;
    }

    private MetricFamily fit(MetricFamily pushed, FamilyIndexEntry shared, GroupingKey key) throws NotAddableException {
        List<Group> holders = holders(shared, key);
        boolean exportsHaveBuckets = false;
        boolean mayConvert = true;
        for (int i = 0; i < holders.size() && !exportsHaveBuckets; i++) {
            Group holder = holders.get(i);
            MetricFamily held = holder.hasExports() ? decoded(holder.metrics(pushed.name())) : null;
            exportsHaveBuckets = held != null && Distributions.hasBuckets(held);
            mayConvert &= held != null && !Distributions.hasQuantiles(held);
        }
        if (exportsHaveBuckets || (!mayConvert && hasFormerSummaries(shared, key, holders))) {
            if (Distributions.hasQuantiles(decoded(pushed))) {
                warnings.add(new Warning(Warning.Kind.NO_QUANTILES, pushed.name()));
            }
            return Distributions.asTheOther(pushed);
        }
        // A conflict with another push is rejected, as in the Pushgateway.
        if (mayConvert) {
            for (Group holder : holders) {
                convert(holder, Objects.requireNonNull(holder.families().get(pushed.name())));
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
    private boolean hasFormerSummaries(FamilyIndexEntry shared, GroupingKey pushed, List<Group> holders)
            throws NotAddableException {
        if (shared.type() != MetricType.HISTOGRAM || !delta.format().recognizesFormerSummaries()) {
            return false;
        }
        boolean isFound = lacksBuckets(delta.family(pushed, shared.name()));
        for (int i = 0; i < holders.size() && !isFound; i++) {
            GroupFamily held = Objects.requireNonNull(holders.get(i).families().get(shared.name()));
            isFound = held.heldSince() > shared.holders().get(0).since() && lacksBuckets(held);
        }
        return isFound;
    }

    private boolean lacksBuckets(@Nullable GroupFamily held) throws NotAddableException {
        return held != null
                && held.metadata().type() == MetricType.HISTOGRAM
                && !Distributions.hasBuckets(decoded(held.family()));
    }

    private void convert(Group holder, GroupFamily held) throws NotAddableException {
        MetricFamily other = Distributions.asTheOther(decoded(held.family()));
        SeriesTree series = held.tree();
        delta.write(
                holder,
                List.of(
                        series == null
                                ? new GroupFamily(other, sequence, held.pushedAtNanos(), held.renewedNanos())
                                : new GroupFamily(
                                        other.metadata(),
                                        series.withValuesOf(other),
                                        sequence,
                                        held.pushedAtNanos(),
                                        held.renewedNanos())),
                List.of(),
                sequence);
    }

    private MetricFamily decoded(MetricFamily family) {
        entry.totals().spend(family.metricCount() + family.byteCount() / BYTES_PER_STEP);
        return family;
    }
}
