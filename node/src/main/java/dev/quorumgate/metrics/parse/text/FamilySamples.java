package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.proto.client.Exemplar;
import java.util.List;

/** Collects the samples of one family into metrics. */
public sealed interface FamilySamples permits ScalarSamples, CounterSamples, DistributionSamples {
    /**
     * Returns the name of the label that holds a sample's bound: {@code le} for histograms, {@code quantile} for
     * summaries, and otherwise an empty string.
     */
    String boundLabelName();

    /**
     * Adds a sample to the metric with the given labels.
     *
     * @param labels the sample's labels, without the bucket or quantile label; the caller may reuse the list
     * @param bound the value of the bucket or quantile label, or NaN if the sample has none
     */
    void add(SamplePart part, List<Label> labels, double bound, double value) throws MalformedPushException;

    /** Sets the timestamp of the most recently added sample. */
    void setTimestamp(String timestamp);

    /** Attaches an exemplar to the most recently added sample, which must be a counter value or a bucket. */
    void attachExemplar(Exemplar exemplar);

    /**
     * Returns the collected metrics in input order.
     *
     * @throws MalformedPushException if a metric is incomplete
     */
    List<PushedMetric> buildMetrics() throws MalformedPushException;
}
