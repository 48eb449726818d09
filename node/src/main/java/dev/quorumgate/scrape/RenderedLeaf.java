package dev.quorumgate.scrape;

import dev.quorumgate.exposition.ByteBuilder;
import dev.quorumgate.exposition.write.FamilyEscaper;
import dev.quorumgate.exposition.write.OpenMetricsRules;
import dev.quorumgate.exposition.write.TextDialect;
import dev.quorumgate.exposition.write.TextEncoder;
import dev.quorumgate.groups.GroupFamily;
import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.model.MetricCursor;
import dev.quorumgate.model.MetricFamily;
import dev.quorumgate.model.MetricType;
import dev.quorumgate.tree.Leaf;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of one leaf of a family, in the forms that were requested so far, with unescaped names. It is kept with the leaf.
 * Calls may overlap: one renders the lines, and others wait for them. Otherwise thirty scrapes of a state that has just changed
 * would need thirty times the memory.
 */
final class RenderedLeaf {
    private final Leaf<GroupingKey, GroupFamily> leaf;
    private volatile @Nullable Text text;
    private volatile @Nullable Text openMetrics;
    private @Nullable Chunk protobuf;
    private @Nullable MetricType protobufType;
    private volatile @Nullable Boolean foreignLabels;
    private volatile @Nullable Allowed allowedInOpenMetrics;

    /** Whether OpenMetrics allows the values if they are exposed with this type. */
    private record Allowed(MetricType type, boolean inOpenMetrics) {}

    /**
     * Lines in one dialect.
     *
     * @param isCommon whether the other dialect has exactly the same lines
     */
    private record Text(Chunk lines, boolean isCommon) {}

    private RenderedLeaf(Leaf<GroupingKey, GroupFamily> leaf) {
        this.leaf = leaf;
    }

    static RenderedLeaf of(Leaf<GroupingKey, GroupFamily> leaf) {
        return leaf.derived(RenderedLeaf.class, RenderedLeaf::new);
    }

    /** Returns the families of the leaf that are exposed. */
    List<MetricFamily> families() {
        List<MetricFamily> families = new ArrayList<>(leaf.size());
        for (int i = 0; i < leaf.size(); i++) {
            if (!leaf.value(i).isWithheld()) {
                families.add(leaf.value(i).family());
            }
        }
        return families;
    }

    /**
     * Returns the sample lines. Names that are not plain are in quotes.
     *
     * @param scratch may be overwritten; a buffer for each leaf would be most of the garbage of a scrape
     */
    Chunk text(TextDialect dialect, ByteBuilder scratch) {
        boolean isOpen = dialect == TextDialect.OPENMETRICS;
        Text known = isOpen ? openMetrics : text;
        return (known == null ? made(isOpen, scratch) : known).lines;
    }

    private synchronized Text made(boolean isOpen, ByteBuilder scratch) {
        Text known = isOpen ? openMetrics : text;
        if (known == null) {
            Text other = isOpen ? text : openMetrics;
            known = other != null && other.isCommon
                    ? other
                    : render(isOpen ? TextDialect.OPENMETRICS : TextDialect.PROMETHEUS, scratch);
            if (isOpen) {
                openMetrics = known;
            } else {
                text = known;
            }
        }
        return known;
    }

    /**
     * Returns the metrics in protobuf, without the family around them.
     *
     * @param type the exposed type, which must fit that of the metrics
     */
    synchronized Chunk protobuf(MetricType type) {
        Chunk known = protobuf;
        if (known == null || protobufType != type) {
            int length = 0;
            for (int i = 0; i < leaf.size(); i++) {
                length +=
                        leaf.value(i).isWithheld() ? 0 : leaf.value(i).family().metrics().length;
            }
            int total = length;
            known = Chunk.of(total, () -> metrics(total, type));
            protobuf = known;
            protobufType = type;
        }
        return known;
    }

    /** Returns whether a label has a name that is not plain. */
    boolean hasForeignLabels() {
        Boolean known = foreignLabels;
        if (known == null) {
            known = findForeignLabels();
            foreignLabels = known;
        }
        return known;
    }

    private boolean findForeignLabels() {
        MetricCursor cursor = new MetricCursor();
        for (int i = 0; i < leaf.size(); i++) {
            if (!leaf.value(i).isWithheld()
                    && FamilyEscaper.hasForeignLabels(
                            cursor.restart(leaf.value(i).family()))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether OpenMetrics allows the values.
     *
     * @param type the exposed type, which must fit that of the metrics
     */
    boolean isAllowedInOpenMetrics(MetricType type) {
        Allowed known = allowedInOpenMetrics;
        if (known == null || known.type != type) {
            known = new Allowed(
                    type, families().stream().allMatch(family -> OpenMetricsRules.allowValues(family.as(type))));
            allowedInOpenMetrics = known;
        }
        return known.inOpenMetrics;
    }

    private Text render(TextDialect dialect, ByteBuilder out) {
        out.clear();
        TextEncoder encoder = new TextEncoder(out, leaf.value(0).family().name(), dialect);
        for (int i = 0; i < leaf.size(); i++) {
            if (!leaf.value(i).isWithheld()) {
                encoder.append(leaf.value(i).family());
            }
        }
        foreignLabels = encoder.hasQuotedLabels();
        int length = out.length();
        return new Text(
                Chunk.rendered(
                        out.toByteArray(),
                        () -> render(dialect, new ByteBuilder(length)).lines.plain()),
                !encoder.dependsOnDialect());
    }

    private byte[] metrics(int length, MetricType type) {
        ByteBuilder out = new ByteBuilder(length);
        for (int i = 0; i < leaf.size(); i++) {
            if (!leaf.value(i).isWithheld()) {
                out.append(leaf.value(i).family().as(type).metrics());
            }
        }
        return out.array();
    }
}
