package dev.quorumgate.metrics.model;

import dev.quorumgate.common.text.CodePointOrder;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** One metric as a client pushed it, before the grouping labels are added. Immutable. */
public final class PushedMetric {
    /**
     * Sorts the metrics of one family like the Pushgateway: by the number of labels, then by label values in the order of the
     * label names. It also compares the label names, so that the order is total.
     */
    public static final Comparator<PushedMetric> EXPOSITION_ORDER = PushedMetric::compareLabels;

    private final List<Label> labels;
    private final byte[] value;
    private final Optional<String> timestamp;
    private final boolean fitsType;

    /**
     * Creates a metric that uses {@code value} directly, which must not change afterwards.
     *
     * @param labels labels in the order of the body; names may occur twice
     * @param value the fields of the {@code io.prometheus.client.Metric} except the labels
     * @param timestamp the timestamp of the metric, for which the push will be refused
     * @param fitsType whether the metric has a value of the type of its family
     */
    public PushedMetric(List<Label> labels, byte[] value, Optional<String> timestamp, boolean fitsType) {
        this.labels = List.copyOf(labels);
        this.value = value;
        this.timestamp = timestamp;
        this.fitsType = fitsType;
    }

    public List<Label> labels() {
        return labels;
    }

    /** Returns the encoded fields except the labels. The caller must not change the array. */
    public byte[] value() {
        return value;
    }

    /** Returns the timestamp as text; empty if there is none, as is required. */
    public Optional<String> timestamp() {
        return timestamp;
    }

    public boolean fitsType() {
        return fitsType;
    }

    public PushedMetric withLabels(List<Label> newLabels) {
        return new PushedMetric(newLabels, value, timestamp, fitsType);
    }

    /** Returns whether the timestamp is more likely the end of the value, as in {@code m 412 870}. */
    public boolean hasTimestampOfThreeDigits() {
        return timestamp.filter(text -> text.length() <= 3).isPresent();
    }

    /** Keeps a timestamp of three digits, so that the push is refused instead of storing a thousandth of its value. */
    PushedMetric withoutTimestamp() {
        return timestamp.isEmpty() || hasTimestampOfThreeDigits()
                ? this
                : new PushedMetric(labels, value, Optional.empty(), fitsType);
    }

    /** Returns the same number as a value of another plain type. */
    public PushedMetric as(MetricType type) {
        byte[] typed = value.clone();
        typed[0] = type.valueTag();
        return new PushedMetric(labels, typed, timestamp, fitsType);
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
