package dev.quorumgate.metrics.write;

import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * Escapes the label names in the metrics of one family for a scraper of legacy names. Escaping may result in duplicate labels or series, which
 * scrapers refuse: then the series without escaped names is kept, or else the first one. Used by one thread, for one response.
 *
 * <p>It reads the metrics several times, and keeps one bit for each series.
 */
public final class FamilyEscaper {
    private static final String METRIC_NAME = "__name__";

    /** With more label names than this, some are assumed to become equal. */
    private static final int LABEL_NAMES_MAX = 1000;

    /** The number of series that are compared at a time. Their hashes take at most a thirty-second of the heap. */
    private static final long COMPARED_MAX = Runtime.getRuntime().maxMemory() / 1024;

    /** The metrics of a family in all groups. */
    public interface Source {
        /** Visits them, always in the same order. */
        void forEach(Consumer<MetricFamily> action);
    }

    private final Source source;
    private final Escaping escaping;

    /** The label names by their escaped names. */
    private final Map<String, String> labelNames = new HashMap<>();

    /** The positions of the series that are left out. */
    private final BitSet dropped = new BitSet();

    private boolean mayNamesCollide;
    private int seriesCount;

    /** Finds the series that must be left out. */
    public FamilyEscaper(Source source, Escaping escaping) {
        this(source, escaping, COMPARED_MAX);
    }

    FamilyEscaper(Source source, Escaping escaping, long comparedMax) {
        this.source = source;
        this.escaping = escaping;
        forEachSeries(this::survey);
        int rounds = mayNamesCollide ? (int) (seriesCount / comparedMax) + 1 : 0;
        for (int round = 0; round < rounds; round++) {
            dropDuplicates(round, rounds);
        }
    }

    /** Whether a metric ahead of the cursor has a label name that is not a legacy name. */
    public static boolean hasForeignLabels(MetricCursor metric) {
        while (metric.nextMetric()) {
            if (isForeign(metric)) {
                return true;
            }
        }
        return false;
    }

    /** Whether series are left out. */
    public boolean hasDroppedSeries() {
        return !dropped.isEmpty();
    }

    /** Whether any series is left. */
    public boolean hasSeries() {
        return dropped.cardinality() < seriesCount;
    }

    /** Visits each series that is left, as a family of its own. Labels keep their order, as in the Pushgateway. */
    public void forEachEscaped(Consumer<MetricFamily> action) {
        MetricFamily.Builder escaped = new MetricFamily.Builder();
        int[] position = {0};
        source.forEach(family -> {
            for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
                if (!dropped.get(position[0]++)) {
                    escaped.add(escaped(metric.labels()), metric.value());
                    action.accept(escaped.build(family.metadata()));
                }
            }
        });
    }

    /** Drops a series that would have a label twice. Two series can only become equal if two label names do. */
    private void survey(List<Label> labels, int position) {
        seriesCount++;
        for (int i = 0; i < labels.size() && !mayNamesCollide; i++) {
            String name = labels.get(i).name();
            String earlier = labelNames.putIfAbsent(escaping.labelName(name), name);
            mayNamesCollide = earlier == null ? labelNames.size() > LABEL_NAMES_MAX : !earlier.equals(name);
        }
        if (!isLegacy(labels) && !areDistinct(sorted(escaped(labels)))) {
            dropped.set(position);
        }
    }

    /** Compares the series whose hashes belong to this round. */
    private void dropDuplicates(int round, int rounds) {
        HashedKeys.use(taken -> {
            for (boolean legacy : new boolean[] {true, false}) {
                forEachSeries((labels, position) -> {
                    if (isLegacy(labels) == legacy && !dropped.get(position)) {
                        long hash = hash(sorted(escaped(labels)));
                        if ((hash >>> Integer.SIZE) % rounds == round && !taken.add(hash) && !legacy) {
                            dropped.set(position);
                        }
                    }
                });
            }
        });
    }

    private void forEachSeries(ObjIntConsumer<List<Label>> action) {
        int[] position = {0};
        source.forEach(family -> {
            for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
                action.accept(metric.labels(), position[0]++);
            }
        });
    }

    private List<Label> escaped(List<Label> labels) {
        List<Label> escaped = new ArrayList<>(labels.size());
        for (Label label : labels) {
            escaped.add(new Label(escaping.labelName(label.name()), label.value()));
        }
        return escaped;
    }

    private static List<Label> sorted(List<Label> labels) {
        labels.sort(Label.BY_NAME);
        return labels;
    }

    private static boolean areDistinct(List<Label> sorted) {
        for (int i = 0; i < sorted.size(); i++) {
            String name = sorted.get(i).name();
            if (name.equals(METRIC_NAME)
                    || (i > 0 && name.equals(sorted.get(i - 1).name()))) {
                return false;
            }
        }
        return true;
    }

    private static long hash(List<Label> labels) {
        long hash = 0;
        for (Label label : labels) {
            hash = Hash64.mix(Hash64.mix(hash, Hash64.of(label.name())), Hash64.of(label.value()));
        }
        return hash;
    }

    private static boolean isLegacy(List<Label> labels) {
        for (Label label : labels) {
            if (!NameRules.LEGACY.allowsLabel(label.name())) {
                return false;
            }
        }
        return true;
    }

    private static boolean isForeign(MetricCursor metric) {
        while (metric.nextLabel()) {
            if (!SampleLineWriter.isLegacyLabel(metric.bytes(), metric.labelNameStart(), metric.labelNameEnd())) {
                return true;
            }
        }
        return false;
    }
}
