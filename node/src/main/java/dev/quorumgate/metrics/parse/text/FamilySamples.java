package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.proto.client.Exemplar;
import java.util.List;

/** Collects the samples of one family into metrics. */
public sealed interface FamilySamples permits PlainSamples, CounterSamples, CompositeSamples {
    /** The label that distinguishes the values of one metric, {@code le} or {@code quantile}; empty if there is none. */
    String separator();

    /**
     * Adds a sample.
     *
     * @param labels its labels without the separator; the list may change afterwards
     * @param bound the number that is the separator's value; NaN if it has no separator
     */
    void add(SamplePart part, List<Label> labels, double bound, double value) throws MalformedPushException;

    /** Sets the timestamp of the last sample. */
    void setTimestamp(String timestamp);

    /** Adds an exemplar to the last sample, which is that of a counter or bucket. */
    void attach(Exemplar exemplar);

    /**
     * The metrics, in the order in which they appeared.
     *
     * @throws MalformedPushException if one of them is incomplete
     */
    List<PushedMetric> metrics() throws MalformedPushException;
}
