package dev.quorumgate.metrics.model;

import dev.quorumgate.common.text.CodePointOrder;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** One metric as a client pushed it, before the grouping labels are added. Immutable. */
public final class PushedMetric {
    /**
     * Sorts the metrics of one family like the Pushgateway: by the number of labels, then by label values in the order
     * of the label names. It also compares the label names, so that the order is total.
     */
    public static final Comparator<PushedMetric> EXPOSITION_ORDER = PushedMetric::compareLabels;

    private final List<Label> labels;
    private final byte[] value;
    private final Optional<String> timestamp;
    private final boolean matchesFamilyType;

    /**
     * Creates a metric without copying {@code value}, which must not change afterwards.
     *
     * @param labels the labels in input order, possibly with duplicate names
     * @param value the encoded fields of the {@code io.prometheus.client.Metric}, except the labels
     * @param timestamp the sample timestamp, if any, which causes the push to be rejected
     * @param matchesFamilyType true if the value has the type of the metric's family
     */
    public PushedMetric(List<Label> labels, byte[] value, Optional<String> timestamp, boolean matchesFamilyType) {
        this.labels = List.copyOf(labels);
        this.value = value;
        this.timestamp = timestamp;
        this.matchesFamilyType = matchesFamilyType;
    }

    public List<Label> labels() {
        return labels;
    }

    /** Returns the encoded fields except the labels. The caller must not change the array. */
    public byte[] value() {
        return value;
    }

    /** Returns the sample timestamp as a string, or empty if the metric has none. A valid push has no timestamps. */
    public Optional<String> timestamp() {
        return timestamp;
    }

    public boolean matchesFamilyType() {
        return matchesFamilyType;
    }

    public PushedMetric withLabels(List<Label> newLabels) {
        return new PushedMetric(newLabels, value, timestamp, matchesFamilyType);
    }

    /**
     * Returns whether the timestamp has at most three characters, and is therefore probably part of a value with a
     * thousands separator, as in {@code m 412 870}.
     */
    public boolean isTimestampLikelyPartOfValue() {
        return timestamp.filter(text -> text.length() <= 3).isPresent();
    }

    /**
     * Returns this metric without its timestamp. A timestamp of up to three digits is kept, so that a push of
     * {@code m 412 870} is rejected instead of being stored as 412.
     */
    PushedMetric withoutTimestamp() {
        return timestamp.isEmpty() || isTimestampLikelyPartOfValue()
                ? this
                : new PushedMetric(labels, value, Optional.empty(), matchesFamilyType);
    }

    /** Returns a metric with the same value and the given type: counter, gauge or untyped. */
    public PushedMetric withType(MetricType type) {
        byte[] retyped = value.clone();
        retyped[0] = type.valueTag();
        return new PushedMetric(labels, retyped, timestamp, matchesFamilyType);
    }

    private static int compareLabels(PushedMetric a, PushedMetric b) {
        int byCount = Integer.compare(a.labels.size(), b.labels.size());
        if (byCount != 0) {
            return byCount;
        }
        for (int i = 0; i < a.labels.size(); i++) {
            int byValue = CodePointOrder.compare(
                    a.labels.get(i).value(), b.labels.get(i).value());
            if (byValue != 0) {
                return byValue;
            }
        }
        for (int i = 0; i < a.labels.size(); i++) {
            int byName = CodePointOrder.compare(
                    a.labels.get(i).name(), b.labels.get(i).name());
            if (byName != 0) {
                return byName;
            }
        }
        return 0;
    }
}
