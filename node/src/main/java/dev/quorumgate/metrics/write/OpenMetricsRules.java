package dev.quorumgate.metrics.write;

import dev.quorumgate.metrics.format.Counts;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Quantile;
import java.util.Optional;
import java.util.Set;

/**
 * Detects names and values that the text format allows but OpenMetrics forbids. A scrape that contains them could be
 * written in OpenMetrics only by omitting series.
 *
 * <p>Source: OpenMetrics 1.0, "Data model" and "Metric types".
 */
public final class OpenMetricsRules {
    private static final String TOTAL = "_total";
    private static final String CREATED = "_created";
    private static final String BUCKET = "_bucket";
    private static final Set<String> SUMS = Set.of("_sum", "_count");

    private OpenMetricsRules() {}

    /** Looks up the types of the families in a scrape response. */
    public interface TypeLookup {
        /** Returns the type of the named family, or empty if the response has no such family. */
        Optional<MetricType> of(String name);
    }

    /** Returns whether OpenMetrics restricts the values of a family with this name and type. */
    public static boolean restrictsValues(String name, MetricType type) {
        return !type.isScalar()
                || !TextDialect.openMetricsFamilyName(name, type).equals(name);
    }

    /**
     * Returns whether OpenMetrics allows all values of a family when it is exposed as {@code type}, which must be
     * compatible with its stored type.
     */
    public static boolean hasValidValues(MetricFamily family, MetricType type) {
        if (!restrictsValues(family.name(), type)) {
            return true;
        }
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            if (!isValidValue(family.type(), metric)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether a counter must be exposed as {@code unknown}, because its name lacks the {@code _total} suffix.
     */
    public static boolean losesCounterType(String name, MetricType type) {
        return type == MetricType.COUNTER
                && TextDialect.openMetricsFamilyName(name, type).equals(name);
    }

    /** Returns whether a family with this name and type can expose exemplars. */
    public static boolean supportsExemplars(String name, MetricType type) {
        return type.hasBuckets() || (type == MetricType.COUNTER && TextDialect.OPENMETRICS.hasExemplars(name));
    }

    /** Returns whether any counter or classic bucket in the family has a valid exemplar. */
    public static boolean hasExemplars(MetricFamily family) {
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            if (hasExemplar(family.type(), metric)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasExemplar(MetricType type, MetricCursor metric) {
        if (type.hasBuckets()) {
            for (Bucket bucket : new StoredDistribution(type, metric).buckets()) {
                if (bucket.hasExemplar() && TextDialect.isValidExemplar(bucket.getExemplar())) {
                    return true;
                }
            }
        } else if (type == MetricType.COUNTER && !StoredMetric.isSingleDouble(type, metric)) {
            Counter counter = StoredMetric.decode(metric).getCounter();
            return counter.hasExemplar() && TextDialect.isValidExemplar(counter.getExemplar());
        }
        return false;
    }

    /**
     * Returns whether a family may declare this unit. The unit must be a suffix of the family name, even in protobuf.
     * Scrapers would otherwise reject the whole response.
     */
    public static boolean isValidUnit(String name, MetricType type, String unit) {
        boolean isOnlySuffix = type == MetricType.COUNTER && name.equals(TOTAL);
        return !isOnlySuffix && TextDialect.openMetricsFamilyName(name, type).endsWith("_" + unit);
    }

    /**
     * Returns whether a family's OpenMetrics sample names are free of collisions with other families.
     *
     * @param types the types of all families in the response, including the checked family
     */
    public static boolean isNameAllowed(String name, MetricType type, TypeLookup types) {
        if (type.hasSumAndCount()) {
            return types.of(name + CREATED).isEmpty();
        }
        String family = TextDialect.openMetricsFamilyName(name, type);
        return family.equals(name)
                || (types.of(family).isEmpty()
                        && types.of(family + CREATED).isEmpty()
                        && !isSumCountOrBucket(family, types)
                        && !isCreatedSampleName(family, types));
    }

    /** Returns whether a summary or histogram uses this name for its sum, count or bucket samples. */
    public static boolean isSumCountOrBucket(String name, TypeLookup types) {
        int underscore = name.lastIndexOf('_');
        if (underscore <= 0) {
            return false;
        }
        String suffix = name.substring(underscore);
        return (SUMS.contains(suffix) || suffix.equals(BUCKET))
                && types.of(name.substring(0, underscore))
                        .filter(suffix.equals(BUCKET) ? MetricType::hasBuckets : MetricType::hasSumAndCount)
                        .isPresent();
    }

    /** Returns whether another family uses this name for its {@code _created} samples. */
    private static boolean isCreatedSampleName(String name, TypeLookup types) {
        if (!name.endsWith(CREATED) || name.equals(CREATED)) {
            return false;
        }
        String owner = name.substring(0, name.length() - CREATED.length());
        return types.of(owner).filter(MetricType::hasSumAndCount).isPresent()
                || types.of(owner + TOTAL).equals(Optional.of(MetricType.COUNTER));
    }

    private static boolean isValidValue(MetricType type, MetricCursor metric) {
        return switch (type) {
            case COUNTER, GAUGE, UNTYPED -> StoredMetric.scalarValue(type, metric) >= 0;
            case SUMMARY -> isValidSummary(new StoredDistribution(type, metric));
            default -> isValidHistogram(new StoredDistribution(type, metric));
        };
    }

    private static boolean isValidSummary(StoredDistribution summary) {
        for (Quantile quantile : summary.quantiles()) {
            double rank = quantile.getQuantile();
            if (!(rank >= 0 && rank <= 1) || quantile.getValue() < 0) {
                return false;
            }
        }
        return summary.scalarFields().getSampleSum() >= 0;
    }

    /**
     * Returns whether OpenMetrics allows a histogram: bounds must ascend, and cumulative counts must be integers that
     * never decrease and agree with the histogram's count.
     */
    private static boolean isValidHistogram(StoredDistribution histogram) {
        double count = StoredMetric.sampleCount(histogram.scalarFields());
        double bound = Double.NEGATIVE_INFINITY;
        double previousCount = 0;
        for (Bucket bucket : histogram.buckets()) {
            double cumulative = StoredMetric.cumulativeCount(bucket);
            if (!(bucket.getUpperBound() > bound) || !(cumulative >= previousCount) || !Counts.isInteger(cumulative)) {
                return false;
            }
            // OpenMetrics forbids a sum in a histogram with a negative bound.
            if (bucket.getUpperBound() < 0) {
                return false;
            }
            bound = bucket.getUpperBound();
            previousCount = cumulative;
        }
        boolean matchesCount = bound == Double.POSITIVE_INFINITY ? previousCount == count : previousCount <= count;
        return matchesCount
                && Counts.isInteger(count)
                && histogram.scalarFields().getSampleSum() >= 0;
    }
}
