package dev.quorumgate.metrics.sum;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.ReasonParts;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.Summary;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The untyped families {@code x_bucket}, {@code x_sum} and {@code x_count} of one push. Together they form a histogram
 * or summary that was sent without a TYPE line.
 */
final class UntypedDistribution {
    private static final String BUCKET = "_bucket";
    private static final String SUM = "_sum";
    private static final String COUNT = "_count";
    private static final List<String> SUFFIXES = List.of(BUCKET, SUM, COUNT);

    private static final String BOUND = "le";
    private static final Pattern NUMBER =
            Pattern.compile("[-+]?(\\d{1,40}\\.?\\d{0,40}|\\.\\d{1,40})([eE][-+]?\\d{1,3})?");
    private static final Pattern INFINITY = Pattern.compile("(?i)\\+?inf(inity)?");

    private final String name;
    private final Map<String, MetricFamily> bySuffix = new TreeMap<>();

    private UntypedDistribution(String name) {
        this.name = name;
    }

    /**
     * Finds the untyped families whose names end with {@code _bucket}, {@code _sum} or {@code _count}, and groups them
     * by base name.
     */
    static Collection<UntypedDistribution> findAll(List<MetricFamily> pushed) {
        Map<String, UntypedDistribution> byName = new TreeMap<>();
        for (MetricFamily family : pushed) {
            String name = family.name();
            for (String suffix : SUFFIXES) {
                if (family.type() == MetricType.UNTYPED && name.endsWith(suffix) && !name.equals(suffix)) {
                    byName.computeIfAbsent(name.substring(0, name.length() - suffix.length()), UntypedDistribution::new)
                            .bySuffix
                            .put(suffix, family);
                }
            }
        }
        return byName.values();
    }

    /** Returns the names of all families that may form a distribution with the named one, including itself. */
    static List<String> findPartNames(String partName) {
        return SUFFIXES.stream()
                .filter(partName::endsWith)
                .map(suffix -> partName.substring(0, partName.length() - suffix.length()))
                .flatMap(base -> SUFFIXES.stream().map(base::concat))
                .toList();
    }

    String name() {
        return name;
    }

    Collection<MetricFamily> families() {
        return bySuffix.values();
    }

    /**
     * Returns whether the families look like a histogram or summary. A lone family such as {@code file_count} does not,
     * because it is just as likely a gauge.
     */
    boolean isHistogramOrSummary() {
        MetricFamily buckets = bySuffix.get(BUCKET);
        if (buckets == null) {
            return bySuffix.size() > 1;
        }
        MetricCursor first = buckets.cursor();
        return first.nextMetric()
                && first.labels().stream().anyMatch(label -> label.name().equals(BOUND));
    }

    /** Returns whether the combined histogram or summary would collide with a stored family. */
    boolean collidesWithStored(Function<String, Optional<MetricType>> storedTypes) {
        return storedTypes.apply(name).filter(other -> other != type()).isPresent()
                || SUFFIXES.stream()
                        .anyMatch(suffix -> storedTypes.apply(name + suffix).isPresent());
    }

    private MetricType type() {
        return bySuffix.containsKey(BUCKET) ? MetricType.HISTOGRAM : MetricType.SUMMARY;
    }

    /** Combines the families into the histogram or summary that a TYPE line would have produced. */
    MetricFamily toTypedFamily() throws NotAddableException {
        Map<PushedMetric, Histogram.Builder> series = new TreeMap<>(PushedMetric.EXPOSITION_ORDER);
        for (Map.Entry<String, MetricFamily> component : bySuffix.entrySet()) {
            for (MetricCursor metric = component.getValue().cursor(); metric.nextMetric(); ) {
                List<Label> labels = metric.labels();
                List<Label> seriesLabels = labels.stream()
                        .filter(label -> !label.name().equals(BOUND))
                        .toList();
                Histogram.Builder values = series.computeIfAbsent(
                        new PushedMetric(seriesLabels, new byte[0], Optional.empty(), true),
                        any -> Histogram.newBuilder());
                try {
                    addSample(values, component.getKey(), labels, CheckedArithmetic.decodeNumber(metric));
                } catch (NotAddableException e) {
                    throw new NotAddableException(Reason.of(
                                    "%s; declare it as a gauge if it is no part of a %s",
                                    e.reason(), ReasonParts.type(type())))
                            .withSeries(component.getValue().name(), labels);
                }
            }
        }
        MetricFamily.Builder combined = new MetricFamily.Builder();
        series.forEach((metric, values) ->
                combined.add(metric.labels(), toMetric(values).toByteArray()));
        return combined.build(FamilyMetadata.of(name, type()));
    }

    private void addSample(Histogram.Builder values, String suffix, List<Label> labels, double value)
            throws NotAddableException {
        Optional<String> bound = labels.stream()
                .filter(label -> label.name().equals(BOUND))
                .map(Label::value)
                .findAny();
        if (bound.isPresent() != suffix.equals(BUCKET)
                || labels.stream().anyMatch(label -> label.name().equals("quantile"))) {
            throw new NotAddableException(
                    Reason.of("exactly the buckets must have the label le, and no part the label quantile"));
        }
        if (suffix.equals(SUM)) {
            values.setSampleSum(value);
        } else if (!(value >= 0 && value < CheckedArithmetic.COUNT_MAX && value == Math.rint(value))) {
            throw new NotAddableException(Reason.of("the count is not a whole number between 0 and 2^53"));
        } else if (bound.isEmpty()) {
            values.setSampleCount((long) value);
        } else {
            values.addBucket(
                    Bucket.newBuilder().setUpperBound(parseBound(bound.get())).setCumulativeCount((long) value));
        }
    }

    private static double parseBound(String text) throws NotAddableException {
        if (INFINITY.matcher(text).matches()) {
            return Double.POSITIVE_INFINITY;
        }
        if (!NUMBER.matcher(text).matches()) {
            throw new NotAddableException(Reason.of("the label le is not a number"));
        }
        return Double.parseDouble(text);
    }

    private Metric toMetric(Histogram.Builder values) {
        if (type() == MetricType.HISTOGRAM) {
            return Metric.newBuilder().setHistogram(values).build();
        }
        Summary.Builder summary = Summary.newBuilder();
        if (values.hasSampleCount()) {
            summary.setSampleCount(values.getSampleCount());
        }
        if (values.hasSampleSum()) {
            summary.setSampleSum(values.getSampleSum());
        }
        return Metric.newBuilder().setSummary(summary).build();
    }
}
