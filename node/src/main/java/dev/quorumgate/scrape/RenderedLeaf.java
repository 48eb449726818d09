package dev.quorumgate.scrape;

import dev.quorumgate.exposition.ByteBuilder;
import dev.quorumgate.exposition.write.FamilyEscaper;
import dev.quorumgate.exposition.write.OpenMetricsRules;
import dev.quorumgate.exposition.write.TextDialect;
import dev.quorumgate.exposition.write.TextEncoder;
import dev.quorumgate.groups.Group;
import dev.quorumgate.groups.Groups;
import dev.quorumgate.groups.SharedFamily;
import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.model.Hash64;
import dev.quorumgate.model.MetricCursor;
import dev.quorumgate.model.MetricFamily;
import dev.quorumgate.model.MetricType;
import dev.quorumgate.tree.Leaf;
import java.util.ArrayList;
import java.util.List;

/**
 * The metrics of one family in adjacent groups of a view, with unescaped names. A {@link LeafCache} stores the rendered forms. Scrapes of the
 * same values may overlap: one renders the lines, and others wait for them. Otherwise thirty scrapes of a state that has just changed would need
 * thirty times the memory.
 */
final class RenderedLeaf {
    private final Groups view;
    private final String name;
    private final Leaf<GroupingKey, Integer> leaf;
    private final LeafCache cache;
    private final LeafCache.Entry kept;

    private RenderedLeaf(Groups view, String name, Leaf<GroupingKey, Integer> leaf) {
        this.view = view;
        this.name = name;
        this.leaf = leaf;
        this.cache = leaf.derived(LeafCache.class, any -> new LeafCache());
        this.kept = cache.entryFor(
                view.position().stateHash(), () -> fingerprint(view.byKey().valuesFor(leaf), name));
    }

    /** Returns the exposed metrics of a family, in the order of the scrape. */
    static List<RenderedLeaf> of(Groups view, SharedFamily family) {
        List<RenderedLeaf> leaves = new ArrayList<>();
        for (SharedFamily.Holders holders : family.exposed()) {
            for (Leaf<GroupingKey, Integer> leaf : holders.byKey()) {
                leaves.add(new RenderedLeaf(view, family.name(), leaf));
            }
        }
        return leaves;
    }

    private static long fingerprint(List<Group> groups, String name) {
        long hash = 0;
        for (Group group : groups) {
            hash = Hash64.mix(hash, group.fingerprint(name));
        }
        return hash;
    }

    /** Returns the families that are exposed: those without earlier rivals. */
    List<MetricFamily> families() {
        List<Group> groups = view.byKey().valuesFor(leaf);
        List<MetricFamily> families = new ArrayList<>(leaf.size());
        for (int i = 0; i < leaf.size(); i++) {
            if (leaf.value(i) == 0) {
                families.add(groups.get(i).metrics(name));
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
        ChunkForms lines = keptText(dialect, scratch).lines();
        return new Chunk(lines, () -> {
            ByteBuilder again = new ByteBuilder(lines.length());
            render(dialect, again);
            return again.toByteArray();
        });
    }

    private LeafCache.Text keptText(TextDialect dialect, ByteBuilder scratch) {
        boolean isOpen = dialect == TextDialect.OPENMETRICS;
        synchronized (kept) {
            LeafCache.Text known = isOpen ? kept.openMetrics : kept.text;
            LeafCache.Text other = isOpen ? kept.text : kept.openMetrics;
            if (known == null) {
                known = other != null && other.isCommon() ? other : newText(dialect, scratch);
                if (isOpen) {
                    kept.openMetrics = known;
                } else {
                    kept.text = known;
                }
            }
            return known;
        }
    }

    private LeafCache.Text newText(TextDialect dialect, ByteBuilder scratch) {
        scratch.clear();
        TextEncoder encoder = render(dialect, scratch);
        cache.foreignLabels = encoder.hasQuotedLabels();
        return new LeafCache.Text(ChunkForms.rendered(scratch.toByteArray()), !encoder.dependsOnDialect());
    }

    private TextEncoder render(TextDialect dialect, ByteBuilder out) {
        TextEncoder encoder = new TextEncoder(out, name, dialect);
        families().forEach(encoder::append);
        return encoder;
    }

    /**
     * Returns the metrics in protobuf, without the family around them.
     *
     * @param type the exposed type, which must fit that of the metrics
     */
    Chunk protobuf(MetricType type) {
        synchronized (kept) {
            if (kept.protobuf == null || kept.protobufType != type) {
                kept.protobuf = ChunkForms.of(families().stream()
                        .mapToInt(each -> each.metrics().length)
                        .sum());
                kept.protobufType = type;
            }
            int length = kept.protobuf.length();
            return new Chunk(kept.protobuf, () -> metrics(length, type));
        }
    }

    private byte[] metrics(int length, MetricType type) {
        ByteBuilder out = new ByteBuilder(length);
        families().forEach(family -> out.append(family.as(type).metrics()));
        return out.array();
    }

    /** Returns whether a label has a name that is not plain. */
    boolean hasForeignLabels() {
        Boolean known = cache.foreignLabels;
        if (known == null) {
            MetricCursor cursor = new MetricCursor();
            known = families().stream().anyMatch(family -> FamilyEscaper.hasForeignLabels(cursor.restart(family)));
            cache.foreignLabels = known;
        }
        return known;
    }

    /**
     * Returns whether OpenMetrics allows the values.
     *
     * @param type the exposed type, which must fit that of the metrics
     */
    boolean isAllowedInOpenMetrics(MetricType type) {
        LeafCache.Allowed known = kept.allowedInOpenMetrics;
        if (known == null || known.type() != type) {
            known = new LeafCache.Allowed(
                    type, families().stream().allMatch(family -> OpenMetricsRules.allowValues(family.as(type))));
            kept.allowedInOpenMetrics = known;
        }
        return known.inOpenMetrics();
    }
}
