package dev.quorumgate.http.json;

import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.write.StoredDistribution;
import dev.quorumgate.metrics.write.StoredMetric;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Quantile;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import tools.jackson.core.JsonGenerator;

/**
 * Writes series and their values as JSON objects with sorted keys, in the format of the Pushgateway's query API.
 *
 * <p>Gauge histograms are written like other histograms, whereas the Pushgateway returns only {@code "value":"0"} for
 * them.
 */
final class MetricJson {
    /** The maximum number of buckets or quantiles sorted in memory at once. */
    private static final int SORTED_MAX = 4096;

    private MetricJson() {}

    /** Writes all series of a family as a JSON array. */
    static void writeAll(JsonGenerator json, MetricFamily family) {
        json.writeStartArray();
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            json.writeStartObject();
            write(json, family.type(), metric.labels(), metric);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /**
     * Writes the {@code labels} property.
     *
     * @param labels the labels, already sorted by name
     */
    static void writeLabels(JsonGenerator json, List<Label> labels) {
        json.writeName("labels").writeStartObject();
        for (Label label : labels) {
            json.writeStringProperty(label.name(), label.value());
        }
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, MetricType type, List<Label> labels, MetricCursor metric) {
        switch (type) {
            case COUNTER, GAUGE, UNTYPED ->
                writePlain(json, labels, StoredMetric.number(type, StoredMetric.decode(metric)));
            case SUMMARY -> writeSummary(json, labels, new StoredDistribution(type, metric));
            case HISTOGRAM, GAUGE_HISTOGRAM -> writeHistogram(json, labels, new StoredDistribution(type, metric));
        }
    }

    private static void writePlain(JsonGenerator json, List<Label> labels, double value) {
        writeLabels(json, labels);
        json.writeStringProperty("value", Numbers.format(value));
    }

    private static void writeSummary(JsonGenerator json, List<Label> labels, StoredDistribution summary) {
        json.writeStringProperty(
                "count", Long.toUnsignedString(summary.numbers().getSampleCount()));
        writeLabels(json, labels);
        writeMap(
                json,
                "quantiles",
                summary.quantiles(),
                Quantile::getQuantile,
                quantile -> Numbers.format(quantile.getValue()));
        json.writeStringProperty("sum", Numbers.format(summary.numbers().getSampleSum()));
    }

    private static void writeHistogram(JsonGenerator json, List<Label> labels, StoredDistribution histogram) {
        if (NativeBucketRows.isNative(histogram)) {
            json.writeName("buckets").writeStartArray();
            NativeBucketRows.forEach(histogram, row -> writeRow(json, row));
            json.writeEndArray();
        } else {
            writeMap(
                    json,
                    "buckets",
                    histogram.buckets(),
                    Bucket::getUpperBound,
                    bucket -> Numbers.formatCount(bucket.getCumulativeCountFloat(), bucket.getCumulativeCount()));
        }
        Histogram numbers = histogram.numbers();
        json.writeStringProperty("count", Numbers.formatCount(numbers.getSampleCountFloat(), numbers.getSampleCount()));
        writeLabels(json, labels);
        json.writeStringProperty("sum", Numbers.format(numbers.getSampleSum()));
    }

    private static void writeRow(JsonGenerator json, NativeBucketRows.Row row) {
        json.writeStartArray();
        json.writeNumber(row.rule());
        json.writeString(Numbers.format(row.lower()));
        json.writeString(Numbers.format(row.upper()));
        json.writeString(row.count());
        json.writeEndArray();
    }

    /**
     * Writes buckets or quantiles as a JSON object whose keys are their formatted bounds, in string order. To limit
     * memory use, makes one pass over {@code elements} for every {@link #SORTED_MAX} keys.
     */
    private static <T> void writeMap(
            JsonGenerator json,
            String name,
            Iterable<T> elements,
            ToDoubleFunction<T> bound,
            Function<T, String> value) {
        json.writeName(name).writeStartObject();
        NavigableMap<String, T> part = new TreeMap<>();
        do {
            String written = part.isEmpty() ? "" : part.lastKey();
            part.clear();
            for (T element : elements) {
                String key = Numbers.format(bound.applyAsDouble(element));
                if (key.compareTo(written) > 0 && (part.size() < SORTED_MAX || key.compareTo(part.lastKey()) <= 0)) {
                    part.put(key, element);
                    if (part.size() > SORTED_MAX) {
                        part.pollLastEntry();
                    }
                }
            }
            part.forEach((key, element) -> json.writeStringProperty(key, value.apply(element)));
        } while (part.size() == SORTED_MAX);
        json.writeEndObject();
    }
}
