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
 * Escapes the label names of one family for a scraper that accepts only legacy names. Escaping can produce duplicate
 * labels or series, which scrapers reject. A series with duplicate labels is dropped. Among duplicate series, the one
 * that needed no escaping is kept, or else the first.
 *
 * <p>Reads the metrics several times, and keeps one bit per series. Not thread-safe; serves a single response.
 */
public final class FamilyEscaper {
    private static final String METRIC_NAME = "__name__";

    /** The number of distinct label names above which a collision is assumed instead of searched for. */
    private static final int LABEL_NAMES_MAX = 1000;

    /** The number of series compared in one round. Their hashes take at most 1/32 of the heap. */
    private static final long COMPARED_MAX = Runtime.getRuntime().maxMemory() / 1024;

    /** Supplies the series of one family from all groups. */
    public interface FamilySource {
        /** Visits each group's part of the family, always in the same order. */
        void forEach(Consumer<MetricFamily> action);
    }

    private final FamilySource source;
    private final Escaping escaping;

    /** The original label names, keyed by escaped name. */
    private final Map<String, String> labelNames = new HashMap<>();

    /** The positions of the series that are omitted from the scrape. */
    private final BitSet dropped = new BitSet();

    private boolean mayNamesCollide;
    private int seriesCount;

    /** Creates the escaper, and scans the source for series that must be omitted. */
    public FamilyEscaper(FamilySource source, Escaping escaping) {
        this(source, escaping, COMPARED_MAX);
    }

    FamilyEscaper(FamilySource source, Escaping escaping, long comparedMax) {
        this.source = source;
        this.escaping = escaping;
        forEachSeries(this::checkLabelCollisions);
        int rounds = mayNamesCollide ? (int) (seriesCount / comparedMax) + 1 : 0;
        for (int round = 0; round < rounds; round++) {
            dropDuplicates(round, rounds);
        }
    }

    /** Returns whether any of the cursor's remaining metrics has a non-legacy label name. */
    public static boolean hasNonLegacyLabels(MetricCursor metric) {
        while (metric.nextMetric()) {
            if (needsLabelEscaping(metric)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether any series is omitted because escaping would produce a duplicate. */
    public boolean hasDroppedSeries() {
        return !dropped.isEmpty();
    }

    /** Returns whether any series remains after duplicates are dropped. */
    public boolean hasSeries() {
        return dropped.cardinality() < seriesCount;
    }

    /**
     * Visits each remaining series, with escaped label names, as a single-series family. Labels keep their order, as in
     * the Pushgateway.
     */
    public void forEachEscaped(Consumer<MetricFamily> action) {
        MetricFamily.Builder escaped = new MetricFamily.Builder();
        int[] position = {0};
        source.forEach(family -> {
            for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
                if (!dropped.get(position[0]++)) {
                    escaped.add(escapeLabels(metric.labels()), metric.value());
                    action.accept(escaped.build(family.metadata()));
                }
            }
        });
    }

    /**
     * Drops a series if escaping would duplicate one of its labels. Also records whether any two label names collide,
     * because only then can two series become equal.
     */
    private void checkLabelCollisions(List<Label> labels, int position) {
        seriesCount++;
        for (int i = 0; i < labels.size() && !mayNamesCollide; i++) {
            String name = labels.get(i).name();
            String earlier = labelNames.putIfAbsent(escaping.escapeLabelName(name), name);
            mayNamesCollide = earlier == null ? labelNames.size() > LABEL_NAMES_MAX : !earlier.equals(name);
        }
        if (!hasOnlyLegacyNames(labels) && !hasDistinctNames(sortByName(escapeLabels(labels)))) {
            dropped.set(position);
        }
    }

    /** Drops the duplicates among the series whose hashes fall into the given round. */
    private void dropDuplicates(int round, int rounds) {
        HashedKeys.withExclusiveSet(seenHashes -> {
            for (boolean legacy : new boolean[] {true, false}) {
                forEachSeries((labels, position) -> {
                    if (hasOnlyLegacyNames(labels) == legacy && !dropped.get(position)) {
                        long hash = hashLabels(sortByName(escapeLabels(labels)));
                        if ((hash >>> Integer.SIZE) % rounds == round && !seenHashes.add(hash) && !legacy) {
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

    private List<Label> escapeLabels(List<Label> labels) {
        List<Label> escaped = new ArrayList<>(labels.size());
        for (Label label : labels) {
            escaped.add(new Label(escaping.escapeLabelName(label.name()), label.value()));
        }
        return escaped;
    }

    private static List<Label> sortByName(List<Label> labels) {
        labels.sort(Label.BY_NAME);
        return labels;
    }

    private static boolean hasDistinctNames(List<Label> sorted) {
        for (int i = 0; i < sorted.size(); i++) {
            String name = sorted.get(i).name();
            if (name.equals(METRIC_NAME)
                    || (i > 0 && name.equals(sorted.get(i - 1).name()))) {
                return false;
            }
        }
        return true;
    }

    private static long hashLabels(List<Label> labels) {
        long hash = 0;
        for (Label label : labels) {
            hash = Hash64.mix(Hash64.mix(hash, Hash64.of(label.name())), Hash64.of(label.value()));
        }
        return hash;
    }

    private static boolean hasOnlyLegacyNames(List<Label> labels) {
        for (Label label : labels) {
            if (!NameRules.LEGACY.isValidLabelName(label.name())) {
                return false;
            }
        }
        return true;
    }

    private static boolean needsLabelEscaping(MetricCursor metric) {
        while (metric.nextLabel()) {
            if (!SampleLineWriter.isLegacyLabel(metric.bytes(), metric.labelNameStart(), metric.labelNameEnd())) {
                return true;
            }
        }
        return false;
    }
}
