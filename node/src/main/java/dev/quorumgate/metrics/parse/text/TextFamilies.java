package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects the metric families of a body in text format 0.0.4 during parsing, indexed by sample name.
 *
 * <p>As in the Pushgateway, a sample belongs to the family with exactly its name. Failing that, {@code x_sum} and
 * {@code x_count} belong to a summary or histogram {@code x}, and {@code x_bucket} to a histogram {@code x}.
 */
final class TextFamilies implements FamilyResolver<TextFamilyBuilder> {
    private final TextScanner scanner;
    private final List<TextFamilyBuilder> orderedFamilies = new ArrayList<>();

    /** The families by name. A summary or histogram is also indexed under each suffixed sample name seen so far. */
    private final Map<String, TextFamilyBuilder> bySampleName = new HashMap<>();

    private boolean needsReparse;

    /**
     * Creates the collection.
     *
     * @param types the family types that an earlier pass found in TYPE lines, or empty on the first pass
     */
    TextFamilies(TextScanner scanner, Map<String, MetricType> types) {
        this.scanner = scanner;
        types.forEach((name, type) -> resolveFamily(name).declareType(type));
    }

    /** Requests another pass over the body, in which all types are known before any sample is read. */
    void requestReparse() {
        needsReparse = true;
    }

    boolean needsReparse() {
        return needsReparse;
    }

    /**
     * Returns whether earlier untyped samples are really the sum, count or buckets of the given summary or histogram.
     */
    boolean hasUntypedComponents(String name, MetricType type) {
        return (type.hasSumAndCount()
                        && (hasUntypedSamples(name + SamplePart.SUM_SUFFIX)
                                || hasUntypedSamples(name + SamplePart.COUNT_SUFFIX)))
                || (type.hasBuckets() && hasUntypedSamples(name + SamplePart.BUCKET_SUFFIX));
    }

    private boolean hasUntypedSamples(String sampleName) {
        TextFamilyBuilder family = bySampleName.get(sampleName);
        return family != null
                && family.name().equals(sampleName)
                && family.hasSamples()
                && family.type() == MetricType.UNTYPED;
    }

    /** Returns the declared type of each family, by name. */
    Map<String, MetricType> declaredTypes() {
        Map<String, MetricType> types = new LinkedHashMap<>();
        orderedFamilies.forEach(family -> types.put(family.name(), family.type()));
        return types;
    }

    @Override
    public TextFamilyBuilder resolveFamily(String sampleName) {
        TextFamilyBuilder family = bySampleName.get(sampleName);
        if (family == null) {
            family = findOwningDistribution(sampleName);
            if (family == null) {
                family = new TextFamilyBuilder(sampleName, scanner);
                orderedFamilies.add(family);
            }
            bySampleName.put(sampleName, family);
        }
        return family;
    }

    /** Returns the families that have samples, in input order. */
    List<PushedFamily> build() throws MalformedPushException {
        List<PushedFamily> families = new ArrayList<>(orderedFamilies.size());
        for (TextFamilyBuilder family : orderedFamilies) {
            if (family.hasSamples()) {
                families.add(family.build());
            }
        }
        return families;
    }

    private @Nullable TextFamilyBuilder findOwningDistribution(String name) {
        TextFamilyBuilder owner = findFamilyWithoutSuffix(SamplePart.SUM_SUFFIX, name);
        if (owner == null) {
            owner = findFamilyWithoutSuffix(SamplePart.COUNT_SUFFIX, name);
        }
        if (owner != null && owner.type().hasSumAndCount()) {
            return owner;
        }
        owner = findFamilyWithoutSuffix(SamplePart.BUCKET_SUFFIX, name);
        return owner != null && owner.type().hasBuckets() ? owner : null;
    }

    private @Nullable TextFamilyBuilder findFamilyWithoutSuffix(String suffix, String name) {
        if (!name.endsWith(suffix)) {
            return null;
        }
        String base = name.substring(0, name.length() - suffix.length());
        TextFamilyBuilder family = bySampleName.get(base);
        return family != null && family.name().equals(base) ? family : null;
    }
}
