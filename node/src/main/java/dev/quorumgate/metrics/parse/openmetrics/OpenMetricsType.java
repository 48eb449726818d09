package dev.quorumgate.metrics.parse.openmetrics;

import static dev.quorumgate.metrics.parse.text.SamplePart.BUCKET_SUFFIX;
import static dev.quorumgate.metrics.parse.text.SamplePart.COUNT;
import static dev.quorumgate.metrics.parse.text.SamplePart.COUNT_SUFFIX;
import static dev.quorumgate.metrics.parse.text.SamplePart.CREATED;
import static dev.quorumgate.metrics.parse.text.SamplePart.SUM;
import static dev.quorumgate.metrics.parse.text.SamplePart.SUM_SUFFIX;
import static dev.quorumgate.metrics.parse.text.SamplePart.VALUE;

import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.parse.text.SamplePart;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The OpenMetrics metric types, with their sample name suffixes and the types that they are stored as. The Prometheus
 * client model has no info or stateset type, so both are stored as gauges with unchanged series names and values. See
 * OpenMetrics 1.0, "Metric Types" and "Text format".
 */
enum OpenMetricsType {
    COUNTER(MetricType.COUNTER, "_total"),
    GAUGE(MetricType.GAUGE, ""),
    HISTOGRAM(MetricType.HISTOGRAM, ""),
    GAUGEHISTOGRAM(MetricType.GAUGE_HISTOGRAM, ""),
    SUMMARY(MetricType.SUMMARY, ""),
    INFO(MetricType.GAUGE, "_info"),
    STATESET(MetricType.GAUGE, ""),
    UNKNOWN(MetricType.UNTYPED, "");

    private static final String CREATED_SUFFIX = "_created";
    private static final Map<String, SamplePart> NO_SUFFIX = Map.of("", VALUE);
    private static final Map<String, SamplePart> INFO_SUFFIXES = Map.of("_info", VALUE);
    private static final Map<String, SamplePart> COUNTER_SUFFIXES = Map.of("_total", VALUE, CREATED_SUFFIX, CREATED);
    private static final Map<String, SamplePart> SUMMARY_SUFFIXES =
            Map.of("", VALUE, COUNT_SUFFIX, COUNT, SUM_SUFFIX, SUM, CREATED_SUFFIX, CREATED);
    private static final Map<String, SamplePart> HISTOGRAM_SUFFIXES =
            Map.of(BUCKET_SUFFIX, VALUE, COUNT_SUFFIX, COUNT, SUM_SUFFIX, SUM, CREATED_SUFFIX, CREATED);
    private static final Map<String, SamplePart> GAUGEHISTOGRAM_SUFFIXES =
            Map.of(BUCKET_SUFFIX, VALUE, "_gcount", COUNT, "_gsum", SUM);

    private final MetricType storedType;
    private final String storedSuffix;

    OpenMetricsType(MetricType storedType, String storedSuffix) {
        this.storedType = storedType;
        this.storedSuffix = storedSuffix;
    }

    private Map<String, SamplePart> partsBySuffix() {
        return switch (this) {
            case COUNTER -> COUNTER_SUFFIXES;
            case HISTOGRAM -> HISTOGRAM_SUFFIXES;
            case GAUGEHISTOGRAM -> GAUGEHISTOGRAM_SUFFIXES;
            case SUMMARY -> SUMMARY_SUFFIXES;
            case INFO -> INFO_SUFFIXES;
            case GAUGE, STATESET, UNKNOWN -> NO_SUFFIX;
        };
    }

    /** Returns the type for the lowercase keyword of a TYPE line, or empty if the keyword is unknown. */
    static Optional<OpenMetricsType> of(String keyword) {
        return Arrays.stream(values())
                .filter(type -> type.keyword().equals(keyword))
                .findFirst();
    }

    /** Returns the comma-separated keywords of all types, for error messages. */
    static String formatKeywords() {
        return Arrays.stream(values()).map(OpenMetricsType::keyword).collect(Collectors.joining(", "));
    }

    String keyword() {
        return name().toLowerCase(Locale.ROOT);
    }

    MetricType storedType() {
        return storedType;
    }

    /**
     * Returns the name under which a family is stored, which includes the {@code _total} or {@code _info} suffix of its
     * series.
     */
    String storedName(String familyName) {
        return familyName + storedSuffix;
    }

    /**
     * Returns the metric component that a sample name suffix denotes, or empty if this type does not allow the suffix.
     */
    Optional<SamplePart> partForSuffix(String suffix) {
        return Optional.ofNullable(partsBySuffix().get(suffix));
    }

    /** Returns the sample name suffix for a metric component, which this type must support. */
    String suffixFor(SamplePart part) {
        return partsBySuffix().entrySet().stream()
                .filter(each -> each.getValue() == part)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /** Formats the valid sample names of a family, for error messages. */
    String formatSampleNames(String familyName) {
        return partsBySuffix().keySet().stream()
                .sorted()
                .map(suffix -> GoQuote.quote(familyName + suffix))
                .collect(Collectors.joining(" or "));
    }

    /** Returns whether a sample may carry an exemplar. Only counter values and histogram buckets may. */
    boolean allowsExemplars(SamplePart part) {
        return part == VALUE && (this == COUNTER || storedType.hasBuckets());
    }
}
