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
    private static final int SORT_CHUNK_SIZE = 4096;

    private MetricJson() {}

    /** Writes all series of a family as a JSON array. */
    static void writeSeriesArray(JsonGenerator json, MetricFamily family) {
        json.writeStartArray();
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            json.writeStartObject();
            writeSeries(json, family.type(), metric.labels(), metric);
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

    private static void writeSeries(JsonGenerator json, MetricType type, List<Label> labels, MetricCursor metric) {
        switch (type) {
            case COUNTER, GAUGE, UNTYPED -> writeScalar(json, labels, StoredMetric.scalarValue(type, metric));
            case SUMMARY -> writeSummary(json, labels, new StoredDistribution(type, metric));
            case HISTOGRAM, GAUGE_HISTOGRAM -> writeHistogram(json, labels, new StoredDistribution(type, metric));
        }
    }

    private static void writeScalar(JsonGenerator json, List<Label> labels, double value) {
        writeLabels(json, labels);
        json.writeStringProperty("value", SampleValueFormat.format(value));
    }

    private static void writeSummary(JsonGenerator json, List<Label> labels, StoredDistribution summary) {
        json.writeStringProperty(
                "count", Long.toUnsignedString(summary.scalarFields().getSampleCount()));
        writeLabels(json, labels);
        writeSortedByBound(
                json,
                "quantiles",
                summary.quantiles(),
                Quantile::getQuantile,
                quantile -> SampleValueFormat.format(quantile.getValue()));
        json.writeStringProperty(
                "sum", SampleValueFormat.format(summary.scalarFields().getSampleSum()));
    }

    private static void writeHistogram(JsonGenerator json, List<Label> labels, StoredDistribution histogram) {
        if (NativeBucketRows.isNative(histogram)) {
            json.writeName("buckets").writeStartArray();
            NativeBucketRows.forEach(histogram, row -> writeNativeBucket(json, row));
            json.writeEndArray();
        } else {
            writeSortedByBound(
                    json,
                    "buckets",
                    histogram.buckets(),
                    Bucket::getUpperBound,
                    bucket -> SampleValueFormat.formatCount(
                            bucket.getCumulativeCountFloat(), bucket.getCumulativeCount()));
        }
        Histogram scalars = histogram.scalarFields();
        json.writeStringProperty(
                "count", SampleValueFormat.formatCount(scalars.getSampleCountFloat(), scalars.getSampleCount()));
        writeLabels(json, labels);
        json.writeStringProperty("sum", SampleValueFormat.format(scalars.getSampleSum()));
    }

    private static void writeNativeBucket(JsonGenerator json, NativeBucketRows.Row row) {
        json.writeStartArray();
        json.writeNumber(row.boundaryRule());
        json.writeString(SampleValueFormat.format(row.lower()));
        json.writeString(SampleValueFormat.format(row.upper()));
        json.writeString(row.count());
        json.writeEndArray();
    }

    /**
     * Writes buckets or quantiles as a JSON object whose keys are their formatted bounds, in string order. To limit
     * memory use, makes one pass over {@code elements} for every {@link #SORT_CHUNK_SIZE} keys.
     */
    private static <T> void writeSortedByBound(
            JsonGenerator json,
            String name,
            Iterable<T> elements,
            ToDoubleFunction<T> bound,
            Function<T, String> value) {
        json.writeName(name).writeStartObject();
        NavigableMap<String, T> chunk = new TreeMap<>();
        do {
            String lastWrittenKey = chunk.isEmpty() ? "" : chunk.lastKey();
            chunk.clear();
            for (T element : elements) {
                String key = SampleValueFormat.format(bound.applyAsDouble(element));
                if (key.compareTo(lastWrittenKey) > 0
                        && (chunk.size() < SORT_CHUNK_SIZE || key.compareTo(chunk.lastKey()) <= 0)) {
                    chunk.put(key, element);
                    if (chunk.size() > SORT_CHUNK_SIZE) {
                        chunk.pollLastEntry();
                    }
                }
            }
            chunk.forEach((key, element) -> json.writeStringProperty(key, value.apply(element)));
        } while (chunk.size() == SORT_CHUNK_SIZE);
        json.writeEndObject();
    }
}
