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
 * The types of OpenMetrics, with the names of their samples and the types as which they are stored. The client model has neither info nor
 * stateset: as gauges, their series keep names and values.
 *
 * <p>Source: OpenMetrics 1.0, "Metric Types" and "Text format".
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
    private static final Map<String, SamplePart> BARE = Map.of("", VALUE);
    private static final Map<String, SamplePart> OF_INFO = Map.of("_info", VALUE);
    private static final Map<String, SamplePart> OF_COUNTER = Map.of("_total", VALUE, CREATED_SUFFIX, CREATED);
    private static final Map<String, SamplePart> OF_SUMMARY =
            Map.of("", VALUE, COUNT_SUFFIX, COUNT, SUM_SUFFIX, SUM, CREATED_SUFFIX, CREATED);
    private static final Map<String, SamplePart> OF_HISTOGRAM =
            Map.of(BUCKET_SUFFIX, VALUE, COUNT_SUFFIX, COUNT, SUM_SUFFIX, SUM, CREATED_SUFFIX, CREATED);
    private static final Map<String, SamplePart> OF_GAUGEHISTOGRAM =
            Map.of(BUCKET_SUFFIX, VALUE, "_gcount", COUNT, "_gsum", SUM);

    private final MetricType kept;
    private final String keptSuffix;

    OpenMetricsType(MetricType kept, String keptSuffix) {
        this.kept = kept;
        this.keptSuffix = keptSuffix;
    }

    private Map<String, SamplePart> partsBySuffix() {
        return switch (this) {
            case COUNTER -> OF_COUNTER;
            case HISTOGRAM -> OF_HISTOGRAM;
            case GAUGEHISTOGRAM -> OF_GAUGEHISTOGRAM;
            case SUMMARY -> OF_SUMMARY;
            case INFO -> OF_INFO;
            case GAUGE, STATESET, UNKNOWN -> BARE;
        };
    }

    /** The type of this name, which is in lower case. */
    static Optional<OpenMetricsType> of(String word) {
        return Arrays.stream(values()).filter(type -> type.word().equals(word)).findFirst();
    }

    /** All types, for an error text. */
    static String words() {
        return Arrays.stream(values()).map(OpenMetricsType::word).collect(Collectors.joining(", "));
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The type as which a family is stored. */
    MetricType kept() {
        return kept;
    }

    /** The name under which a family is stored: that of its series, if all have the same. */
    String keptName(String familyName) {
        return familyName + keptSuffix;
    }

    /** What a sample with this suffix contains; empty if the type has no such samples. */
    Optional<SamplePart> part(String suffix) {
        return Optional.ofNullable(partsBySuffix().get(suffix));
    }

    /** The suffix of the samples that contain this part, which the type must have. */
    String suffix(SamplePart part) {
        return partsBySuffix().entrySet().stream()
                .filter(each -> each.getValue() == part)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /** The names that samples of a family may have, for an error text. */
    String sampleNames(String familyName) {
        return partsBySuffix().keySet().stream()
                .sorted()
                .map(suffix -> GoQuote.quote(familyName + suffix))
                .collect(Collectors.joining(" or "));
    }

    /** Whether samples that hold this part may have exemplars. */
    boolean takesExemplars(SamplePart part) {
        return part == VALUE && (this == COUNTER || kept.hasBuckets());
    }
}
