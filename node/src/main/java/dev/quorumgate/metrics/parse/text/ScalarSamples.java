package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.proto.client.Exemplar;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Collects the samples of a family in which each sample is a complete metric: gauges, untyped metrics, and counters in
 * text format 0.0.4.
 */
public final class ScalarSamples implements FamilySamples {
    private static final VarHandle DOUBLE =
            MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

    private static final byte VALUE_TAG = (1 << 3) | 1;
    private static final byte VALUE_SIZE = 1 + Double.BYTES;

    private final byte tag;
    private final List<PushedMetric> metrics = new ArrayList<>(1);

    public ScalarSamples(MetricType type) {
        this.tag = type.valueTag();
    }

    @Override
    public String boundLabelName() {
        return "";
    }

    @Override
    public void add(SamplePart part, List<Label> labels, double bound, double value) {
        // Encoded without a protobuf builder, because these samples make up most of a body.
        byte[] bytes = new byte[2 + VALUE_SIZE];
        bytes[0] = tag;
        bytes[1] = VALUE_SIZE;
        bytes[2] = VALUE_TAG;
        DOUBLE.set(bytes, 3, value);
        metrics.add(new PushedMetric(labels, bytes, Optional.empty(), true));
    }

    @Override
    public void setTimestamp(String timestamp) {
        int last = metrics.size() - 1;
        PushedMetric metric = metrics.get(last);
        metrics.set(last, new PushedMetric(metric.labels(), metric.value(), Optional.of(timestamp), true));
    }

    @Override
    public void attachExemplar(Exemplar exemplar) {
        throw new IllegalStateException("only counters and buckets have exemplars");
    }

    @Override
    public List<PushedMetric> buildMetrics() {
        return Collections.unmodifiableList(metrics);
    }
}
