package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Gauge;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricType;
import dev.quorumgate.proto.client.Quantile;
import dev.quorumgate.proto.client.Summary;
import dev.quorumgate.proto.client.Untyped;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A metric as the Pushgateway's query API returns it. The API encodes each number as the shortest string that parses to
 * the same value, so no precision is lost.
 */
record ApiMetric(MetricType type, List<Label> labels, Map<?, ?> json) {
    private static final String BUCKETS = "buckets";

    /** Wraps a metric's JSON object, and sorts its labels by name. */
    static ApiMetric of(MetricType type, Map<?, ?> json) throws SourceException {
        return new ApiMetric(type, parseLabels(QueryApiJson.requireObject(json, "labels")), json);
    }

    static List<Label> parseLabels(Map<?, ?> json) throws SourceException {
        List<Label> labels = new ArrayList<>(json.size());
        for (Map.Entry<?, ?> entry : json.entrySet()) {
            labels.add(
                    new Label(String.valueOf(entry.getKey()), QueryApiJson.castToString(entry.getValue(), "labels")));
        }
        labels.sort(Label.BY_NAME);
        return List.copyOf(labels);
    }

    /**
     * Returns the pushed metric in protobuf form, or empty if the query API omits some of its data, as it does for
     * native histograms.
     */
    Optional<Metric> toProto() throws SourceException {
        Metric.Builder metric = Metric.newBuilder();
        for (Label label : labels) {
            metric.addLabel(LabelPair.newBuilder().setName(label.name()).setValue(label.value()));
        }
        switch (type) {
            case COUNTER -> metric.setCounter(Counter.newBuilder().setValue(readDouble("value")));
            case GAUGE -> metric.setGauge(Gauge.newBuilder().setValue(readDouble("value")));
            case UNTYPED -> metric.setUntyped(Untyped.newBuilder().setValue(readDouble("value")));
            case SUMMARY -> metric.setSummary(buildSummary());
            case HISTOGRAM, GAUGE_HISTOGRAM -> {
                if (!(json.get(BUCKETS) instanceof Map<?, ?> buckets)) {
                    return Optional.empty();
                }
                metric.setHistogram(buildHistogram(buckets));
            }
        }
        return Optional.of(metric.build());
    }

    /**
     * Returns whether the scraped metric has the same state as this metric. Compares only the values that change with
     * every observation.
     */
    boolean isSameStateAs(Metric scraped) throws SourceException {
        return switch (type) {
            case COUNTER -> hasFieldValue("value", scraped.getCounter().getValue());
            case GAUGE -> hasFieldValue("value", scraped.getGauge().getValue());
            case UNTYPED -> hasFieldValue("value", scraped.getUntyped().getValue());
            case SUMMARY ->
                isSameCount(scraped.getSummary().getSampleCount(), 0)
                        && hasFieldValue("sum", scraped.getSummary().getSampleSum());
            case HISTOGRAM -> isSameHistogram(scraped.getHistogram());
            // The Pushgateway's query API shows no values for gauge histograms.
            case GAUGE_HISTOGRAM -> !json.containsKey("count") || isSameHistogram(scraped.getHistogram());
        };
    }

    private boolean isSameHistogram(Histogram scraped) throws SourceException {
        return isSameCount(scraped.getSampleCount(), scraped.getSampleCountFloat())
                && hasFieldValue("sum", scraped.getSampleSum());
    }

    /**
     * Returns whether this metric's sample count equals a scraped count.
     *
     * @param floatCount the floating-point count, which overrides the integer count if positive
     */
    private boolean isSameCount(long integerCount, double floatCount) throws SourceException {
        return floatCount > 0
                ? hasFieldValue("count", floatCount)
                : tryParseCount(QueryApiJson.requireString(json, "count")).equals(Optional.of(integerCount));
    }

    private boolean hasFieldValue(String field, double scraped) throws SourceException {
        return Double.compare(readDouble(field), scraped) == 0;
    }

    private Summary.Builder buildSummary() throws SourceException {
        Summary.Builder summary =
                Summary.newBuilder().setSampleCount(readCount("count")).setSampleSum(readDouble("sum"));
        List<Quantile> quantiles = new ArrayList<>();
        for (Map.Entry<?, ?> entry :
                QueryApiJson.requireObject(json, "quantiles").entrySet()) {
            quantiles.add(Quantile.newBuilder()
                    .setQuantile(parseDouble(entry.getKey(), "quantiles"))
                    .setValue(parseDouble(entry.getValue(), "quantiles"))
                    .build());
        }
        quantiles.sort(Comparator.comparingDouble(Quantile::getQuantile));
        return summary.addAllQuantile(quantiles);
    }

    private Histogram.Builder buildHistogram(Map<?, ?> bucketsJson) throws SourceException {
        Histogram.Builder histogram = Histogram.newBuilder().setSampleSum(readDouble("sum"));
        Optional<Long> count = tryParseCount(QueryApiJson.requireString(this.json, "count"));
        if (count.isPresent()) {
            histogram.setSampleCount(count.get());
        } else {
            histogram.setSampleCountFloat(readDouble("count"));
        }
        List<Bucket> buckets = new ArrayList<>();
        for (Map.Entry<?, ?> entry : bucketsJson.entrySet()) {
            Bucket.Builder bucket = Bucket.newBuilder().setUpperBound(parseDouble(entry.getKey(), BUCKETS));
            Optional<Long> bucketCount = tryParseCount(QueryApiJson.castToString(entry.getValue(), BUCKETS));
            if (bucketCount.isPresent()) {
                bucket.setCumulativeCount(bucketCount.get());
            } else {
                bucket.setCumulativeCountFloat(parseDouble(entry.getValue(), BUCKETS));
            }
            buckets.add(bucket.build());
        }
        buckets.sort(Comparator.comparingDouble(Bucket::getUpperBound));
        return histogram.addAllBucket(buckets);
    }

    private long readCount(String key) throws SourceException {
        String text = QueryApiJson.requireString(json, key);
        return tryParseCount(text)
                .orElseThrow(() -> new SourceException(
                        "its query API has the " + key + " \"" + text + "\", which is not " + "a count"));
    }

    private double readDouble(String key) throws SourceException {
        return parseDouble(QueryApiJson.requireString(json, key), key);
    }

    /**
     * Parses an unsigned integer. Returns empty for a floating-point count, which has a decimal point or an exponent.
     */
    private static Optional<Long> tryParseCount(String text) {
        try {
            return Optional.of(Long.parseUnsignedLong(text));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static double parseDouble(Object text, String field) throws SourceException {
        String number = QueryApiJson.castToString(text, field);
        try {
            return switch (number) {
                case "+Inf" -> Double.POSITIVE_INFINITY;
                case "-Inf" -> Double.NEGATIVE_INFINITY;
                default -> Double.parseDouble(number);
            };
        } catch (NumberFormatException e) {
            throw new SourceException("its query API has \"" + number + "\" instead of a number of " + field
                    + "; it is not a Pushgateway");
        }
    }
}
