package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.Decimals;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.Metric;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Collects the samples of a summary or histogram family. Samples with the same labels, apart from {@code le} or
 * {@code quantile}, form one metric.
 *
 * <p>Duplicate buckets, duplicate quantiles and NaN counts are rejected. The Pushgateway accepts them, which makes
 * scrapes fail.
 */
abstract sealed class CompositeSamples implements FamilySamples permits SummarySamples, HistogramSamples {
    private final String separator;
    private final String type;
    private final String name;
    private final TextScanner where;
    private final MetricsByLabels<MetricBuilder> metrics = new MetricsByLabels<>(MetricBuilder::new);

    CompositeSamples(String separator, String type, String name, TextScanner where) {
        this.separator = separator;
        this.type = type;
        this.name = name;
        this.where = where;
    }

    /** Validates the value of a {@code _count} sample. */
    abstract void checkCount(double count) throws MalformedPushException;

    /** Validates the value of a bucket or quantile sample. */
    abstract void checkValue(double value) throws MalformedPushException;

    /** Converts a metric to its protobuf message, without labels. */
    abstract Metric toMessage(MetricBuilder metric);

    @Override
    public final String separator() {
        return separator;
    }

    @Override
    public final void add(SamplePart part, List<Label> labels, double bound, double value)
            throws MalformedPushException {
        MetricBuilder metric = metrics.of(labels);
        switch (part) {
            case CREATED -> metric.setCreated(value);
            case SUM -> metric.setSum(value);
            case COUNT -> {
                checkCount(value);
                metric.setCount(value);
            }
            case VALUE -> {
                // As in the Pushgateway, a sample without an le or quantile label creates the metric, but its value is
                // ignored.
                if (!Double.isNaN(bound)) {
                    checkValue(value);
                    addValue(metric, bound, value);
                }
            }
        }
    }

    private void addValue(MetricBuilder metric, double bound, double value) throws MalformedPushException {
        if (!metric.addValue(bound, value)) {
            throw where.error("second sample with '" + separator + "' label \"" + Decimals.format(bound) + "\" for "
                    + family() + " " + Label.format(metric.labels()));
        }
    }

    /** Rejects an observation count that is negative or NaN. */
    final void checkPopulation(String what, double population) throws MalformedPushException {
        if (population < 0) {
            throw error("negative " + what);
        }
        if (Double.isNaN(population)) {
            throw where.error(what + " for " + family() + " is not a number");
        }
    }

    final MalformedPushException error(String what) {
        return where.error(what + " for " + family());
    }

    private String family() {
        return type + " " + GoQuote.quote(name);
    }

    @Override
    public final void setTimestamp(String timestamp) {
        metrics.last().setTimestamp(timestamp);
    }

    @Override
    public final void attach(Exemplar exemplar) {
        metrics.last().attach(exemplar);
    }

    @Override
    public final List<PushedMetric> metrics() {
        List<PushedMetric> closed = new ArrayList<>(metrics.all().size());
        for (MetricBuilder metric : metrics.all()) {
            byte[] value = toMessage(metric).toByteArray();
            closed.add(new PushedMetric(metric.labels(), value, metric.timestamp(), true));
        }
        return Collections.unmodifiableList(closed);
    }
}
