package dev.quorumgate.metrics.write;

import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.Quantile;

/** Writes the sample lines for one metric name in the text format or OpenMetrics. Not thread-safe. */
public final class TextEncoder {
    private static final String BUCKET = "_bucket";
    private static final String SUM = "_sum";
    private static final String COUNT = "_count";
    private static final String NO_SUFFIX = "";

    private final ByteBuilder out;
    private final TextDialect dialect;
    private final SampleLineWriter lines;
    private final boolean counterExemplars;
    private final MetricCursor cursor = new MetricCursor();

    /** Creates an encoder that appends the samples of the named metric to {@code out}. */
    public TextEncoder(ByteBuilder out, String name, TextDialect dialect) {
        this.out = out;
        this.dialect = dialect;
        this.lines = new SampleLineWriter(out, name);
        this.counterExemplars = dialect.hasExemplars(name);
    }

    /** Writes the samples of a family, which must have the name passed to the constructor. */
    public void append(MetricFamily family) {
        for (MetricCursor metric = cursor.reset(family); metric.nextMetric(); ) {
            switch (family.type()) {
                case COUNTER, GAUGE, UNTYPED -> appendScalarSample(family.type(), metric);
                case SUMMARY -> appendSummary(metric);
                case HISTOGRAM, GAUGE_HISTOGRAM -> appendHistogram(metric);
            }
        }
    }

    private void appendScalarSample(MetricType type, MetricCursor metric) {
        if (StoredMetric.isSingleDouble(type, metric)) {
            lines.append(metric, StoredMetric.readSingleDouble(metric));
        } else {
            Metric decoded = StoredMetric.decode(metric);
            lines.append(metric, StoredMetric.scalarValue(type, decoded));
            if (type == MetricType.COUNTER && decoded.getCounter().hasExemplar()) {
                appendExemplar(counterExemplars, decoded.getCounter().getExemplar());
            }
        }
        out.append('\n');
    }

    private void appendSummary(MetricCursor metric) {
        StoredDistribution summary = new StoredDistribution(MetricType.SUMMARY, metric);
        byte[] labels = lines.formatLabels(metric);
        for (Quantile quantile : summary.quantiles()) {
            lines.appendWithBound(NO_SUFFIX, labels, "quantile", quantile.getQuantile(), quantile.getValue());
            out.append('\n');
        }
        appendSampleLine(SUM, labels, summary.scalarFields().getSampleSum());
        appendSampleLine(
                COUNT,
                labels,
                StoredMetric.unsignedToDouble(summary.scalarFields().getSampleCount()));
    }

    private void appendHistogram(MetricCursor metric) {
        StoredDistribution histogram = new StoredDistribution(MetricType.HISTOGRAM, metric);
        byte[] labels = lines.formatLabels(metric);
        double count = StoredMetric.sampleCount(histogram.scalarFields());
        boolean hasInfiniteBucket = false;
        for (Bucket bucket : histogram.buckets()) {
            lines.appendWithBound(BUCKET, labels, "le", bucket.getUpperBound(), StoredMetric.cumulativeCount(bucket));
            if (bucket.hasExemplar()) {
                appendExemplar(dialect == TextDialect.OPENMETRICS, bucket.getExemplar());
            }
            out.append('\n');
            hasInfiniteBucket |= bucket.getUpperBound() == Double.POSITIVE_INFINITY;
        }
        if (!hasInfiniteBucket) {
            lines.appendWithBound(BUCKET, labels, "le", Double.POSITIVE_INFINITY, count);
            out.append('\n');
        }
        appendSampleLine(SUM, labels, histogram.scalarFields().getSampleSum());
        appendSampleLine(COUNT, labels, count);
    }

    private void appendSampleLine(String suffix, byte[] labels, double value) {
        lines.append(suffix, labels, value);
        out.append('\n');
    }

    private void appendExemplar(boolean isEnabled, Exemplar exemplar) {
        if (isEnabled) {
            TextDialect.appendExemplar(out, lines, exemplar);
        }
    }
}
