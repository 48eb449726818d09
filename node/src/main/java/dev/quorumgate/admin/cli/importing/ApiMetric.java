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
        return new ApiMetric(type, labels(JsonTrees.map(json, "labels")), json);
    }

    static List<Label> labels(Map<?, ?> json) throws SourceException {
        List<Label> labels = new ArrayList<>(json.size());
        for (Map.Entry<?, ?> each : json.entrySet()) {
            labels.add(new Label(String.valueOf(each.getKey()), JsonTrees.text(each.getValue(), "labels")));
        }
        labels.sort(Label.BY_NAME);
        return List.copyOf(labels);
    }

    /**
     * Returns the pushed metric in protobuf form, or empty if the query API omits some of its data, as it does for
     * native histograms.
     */
    Optional<Metric> metric() throws SourceException {
        Metric.Builder metric = Metric.newBuilder();
        for (Label label : labels) {
            metric.addLabel(LabelPair.newBuilder().setName(label.name()).setValue(label.value()));
        }
        switch (type) {
            case COUNTER -> metric.setCounter(Counter.newBuilder().setValue(number("value")));
            case GAUGE -> metric.setGauge(Gauge.newBuilder().setValue(number("value")));
            case UNTYPED -> metric.setUntyped(Untyped.newBuilder().setValue(number("value")));
            case SUMMARY -> metric.setSummary(summary());
            case HISTOGRAM, GAUGE_HISTOGRAM -> {
                if (!(json.get(BUCKETS) instanceof Map<?, ?> buckets)) {
                    return Optional.empty();
                }
                metric.setHistogram(histogram(buckets));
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
            case COUNTER -> isSame("value", scraped.getCounter().getValue());
            case GAUGE -> isSame("value", scraped.getGauge().getValue());
            case UNTYPED -> isSame("value", scraped.getUntyped().getValue());
            case SUMMARY ->
                isSameCount(scraped.getSummary().getSampleCount(), 0)
                        && isSame("sum", scraped.getSummary().getSampleSum());
            case HISTOGRAM -> isSameHistogram(scraped.getHistogram());
            // The Pushgateway's query API shows no values for gauge histograms.
            case GAUGE_HISTOGRAM -> !json.containsKey("count") || isSameHistogram(scraped.getHistogram());
        };
    }

    private boolean isSameHistogram(Histogram scraped) throws SourceException {
        return isSameCount(scraped.getSampleCount(), scraped.getSampleCountFloat())
                && isSame("sum", scraped.getSampleSum());
    }

    /**
     * Returns whether this metric's sample count equals a scraped count.
     *
     * @param fraction the floating-point count, which overrides the integer count if positive
     */
    private boolean isSameCount(long whole, double fraction) throws SourceException {
        return fraction > 0
                ? isSame("count", fraction)
                : asWhole(JsonTrees.string(json, "count")).equals(Optional.of(whole));
    }

    private boolean isSame(String what, double scraped) throws SourceException {
        return Double.compare(number(what), scraped) == 0;
    }

    private Summary.Builder summary() throws SourceException {
        Summary.Builder summary =
                Summary.newBuilder().setSampleCount(whole("count")).setSampleSum(number("sum"));
        List<Quantile> quantiles = new ArrayList<>();
        for (Map.Entry<?, ?> each : JsonTrees.map(json, "quantiles").entrySet()) {
            quantiles.add(Quantile.newBuilder()
                    .setQuantile(parse(each.getKey(), "quantiles"))
                    .setValue(parse(each.getValue(), "quantiles"))
                    .build());
        }
        quantiles.sort(Comparator.comparingDouble(Quantile::getQuantile));
        return summary.addAllQuantile(quantiles);
    }

    private Histogram.Builder histogram(Map<?, ?> json) throws SourceException {
        Histogram.Builder histogram = Histogram.newBuilder().setSampleSum(number("sum"));
        Optional<Long> count = asWhole(JsonTrees.string(this.json, "count"));
        if (count.isPresent()) {
            histogram.setSampleCount(count.get());
        } else {
            histogram.setSampleCountFloat(number("count"));
        }
        List<Bucket> buckets = new ArrayList<>();
        for (Map.Entry<?, ?> each : json.entrySet()) {
            Bucket.Builder bucket = Bucket.newBuilder().setUpperBound(parse(each.getKey(), BUCKETS));
            Optional<Long> inBucket = asWhole(JsonTrees.text(each.getValue(), BUCKETS));
            if (inBucket.isPresent()) {
                bucket.setCumulativeCount(inBucket.get());
            } else {
                bucket.setCumulativeCountFloat(parse(each.getValue(), BUCKETS));
            }
            buckets.add(bucket.build());
        }
        buckets.sort(Comparator.comparingDouble(Bucket::getUpperBound));
        return histogram.addAllBucket(buckets);
    }

    private long whole(String key) throws SourceException {
        String text = JsonTrees.string(json, key);
        return asWhole(text)
                .orElseThrow(() -> new SourceException(
                        "its query API has the " + key + " \"" + text + "\", which is not " + "a count"));
    }

    private double number(String key) throws SourceException {
        return parse(JsonTrees.string(json, key), key);
    }

    /**
     * Parses an unsigned integer. Returns empty for a floating-point count, which has a decimal point or an exponent.
     */
    private static Optional<Long> asWhole(String text) {
        try {
            return Optional.of(Long.parseUnsignedLong(text));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static double parse(Object text, String what) throws SourceException {
        String number = JsonTrees.text(text, what);
        try {
            return switch (number) {
                case "+Inf" -> Double.POSITIVE_INFINITY;
                case "-Inf" -> Double.NEGATIVE_INFINITY;
                default -> Double.parseDouble(number);
            };
        } catch (NumberFormatException e) {
            throw new SourceException("its query API has \"" + number + "\" instead of a number of " + what
                    + "; it is not a Pushgateway");
        }
    }
}
