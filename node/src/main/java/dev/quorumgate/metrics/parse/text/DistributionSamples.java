package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.Decimals;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.ReasonParts;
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
abstract sealed class DistributionSamples implements FamilySamples permits SummarySamples, HistogramSamples {
    private final String boundLabel;
    private final String type;
    private final String name;
    private final TextScanner scanner;
    private final MetricsByLabels<DistributionBuilder> metrics = new MetricsByLabels<>(DistributionBuilder::new);

    DistributionSamples(String boundLabel, String type, String name, TextScanner scanner) {
        this.boundLabel = boundLabel;
        this.type = type;
        this.name = name;
        this.scanner = scanner;
    }

    /** Validates the value of a {@code _count} sample. */
    abstract void checkCount(double count) throws MalformedPushException;

    /** Validates the value of a bucket or quantile sample. */
    abstract void checkValue(double value) throws MalformedPushException;

    /** Converts a metric to its protobuf message, without labels. */
    abstract Metric toProto(DistributionBuilder metric);

    @Override
    public final String boundLabelName() {
        return boundLabel;
    }

    @Override
    public final void add(SamplePart part, List<Label> labels, double bound, double value)
            throws MalformedPushException {
        DistributionBuilder metric = metrics.getOrCreate(labels);
        switch (part) {
            case CREATED -> metric.setCreatedTimestamp(value);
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

    private void addValue(DistributionBuilder metric, double bound, double value) throws MalformedPushException {
        if (!metric.addValue(bound, value)) {
            throw scanner.newError(Reason.of(
                    "second sample with '%s' label \"%s\" for %s %s",
                    Reason.ofPublic(boundLabel),
                    Decimals.format(bound),
                    describeFamily(),
                    ReasonParts.labels(metric.labels())));
        }
    }

    /** Rejects an observation count that is negative or NaN. */
    final void checkNonNegative(String description, double count) throws MalformedPushException {
        if (count < 0) {
            throw newError(Reason.of("negative %s", Reason.ofPublic(description)));
        }
        if (Double.isNaN(count)) {
            throw scanner.newError(
                    Reason.of("%s for %s is not a number", Reason.ofPublic(description), describeFamily()));
        }
    }

    final MalformedPushException newError(Reason message) {
        return scanner.newError(Reason.of("%s for %s", message, describeFamily()));
    }

    private Reason describeFamily() {
        return Reason.of("%s %s", Reason.ofPublic(type), GoQuote.quote(name));
    }

    @Override
    public final void setTimestamp(String timestamp) {
        metrics.lastAccessed().setTimestamp(timestamp);
    }

    @Override
    public final void attachExemplar(Exemplar exemplar) {
        metrics.lastAccessed().attachExemplar(exemplar);
    }

    @Override
    public final List<PushedMetric> buildMetrics() {
        List<PushedMetric> result = new ArrayList<>(metrics.values().size());
        for (DistributionBuilder metric : metrics.values()) {
            byte[] value = toProto(metric).toByteArray();
            result.add(new PushedMetric(metric.labels(), value, metric.timestamp(), true));
        }
        return Collections.unmodifiableList(result);
    }
}
