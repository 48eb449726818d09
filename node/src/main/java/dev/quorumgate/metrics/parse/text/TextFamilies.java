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
final class TextFamilies implements SampleFamilies<TextFamilyBuilder> {
    private final TextScanner where;
    private final List<TextFamilyBuilder> inOrder = new ArrayList<>();

    /** The families by name. A summary or histogram is also indexed under each suffixed sample name seen so far. */
    private final Map<String, TextFamilyBuilder> bySampleName = new HashMap<>();

    private boolean mustBeReadAgain;

    /**
     * Creates the collection.
     *
     * @param types the family types that an earlier pass found in TYPE lines, or empty on the first pass
     */
    TextFamilies(TextScanner where, Map<String, MetricType> types) {
        this.where = where;
        types.forEach((name, type) -> of(name).declareType(type));
    }

    /** Requests another pass over the body, in which all types are known before any sample is read. */
    void readAgain() {
        mustBeReadAgain = true;
    }

    boolean mustBeReadAgain() {
        return mustBeReadAgain;
    }

    /**
     * Returns whether earlier untyped samples are really the sum, count or buckets of the given summary or histogram.
     */
    boolean hasPartsOf(String name, MetricType type) {
        return (type.hasSumAndCount()
                        && (isPart(name + SamplePart.SUM_SUFFIX) || isPart(name + SamplePart.COUNT_SUFFIX)))
                || (type.hasBuckets() && isPart(name + SamplePart.BUCKET_SUFFIX));
    }

    private boolean isPart(String sampleName) {
        TextFamilyBuilder family = bySampleName.get(sampleName);
        return family != null
                && family.name().equals(sampleName)
                && family.hasSamples()
                && family.type() == MetricType.UNTYPED;
    }

    /** Returns the declared type of each family, by name. */
    Map<String, MetricType> types() {
        Map<String, MetricType> types = new LinkedHashMap<>();
        inOrder.forEach(family -> types.put(family.name(), family.type()));
        return types;
    }

    @Override
    public TextFamilyBuilder of(String sampleName) {
        TextFamilyBuilder family = bySampleName.get(sampleName);
        if (family == null) {
            family = ownerOfPart(sampleName);
            if (family == null) {
                family = new TextFamilyBuilder(sampleName, where);
                inOrder.add(family);
            }
            bySampleName.put(sampleName, family);
        }
        return family;
    }

    /** Returns the families that have samples, in input order. */
    List<PushedFamily> close() throws MalformedPushException {
        List<PushedFamily> families = new ArrayList<>(inOrder.size());
        for (TextFamilyBuilder family : inOrder) {
            if (family.hasSamples()) {
                families.add(family.close());
            }
        }
        return families;
    }

    private @Nullable TextFamilyBuilder ownerOfPart(String name) {
        TextFamilyBuilder owner = familyBefore(SamplePart.SUM_SUFFIX, name);
        if (owner == null) {
            owner = familyBefore(SamplePart.COUNT_SUFFIX, name);
        }
        if (owner != null && owner.type().hasSumAndCount()) {
            return owner;
        }
        owner = familyBefore(SamplePart.BUCKET_SUFFIX, name);
        return owner != null && owner.type().hasBuckets() ? owner : null;
    }

    private @Nullable TextFamilyBuilder familyBefore(String suffix, String name) {
        if (!name.endsWith(suffix)) {
            return null;
        }
        String base = name.substring(0, name.length() - suffix.length());
        TextFamilyBuilder family = bySampleName.get(base);
        return family != null && family.name().equals(base) ? family : null;
    }
}
