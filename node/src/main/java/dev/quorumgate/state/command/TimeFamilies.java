package dev.quorumgate.state.command;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The two gauges that the gateway keeps for each group. Names and HELP texts are those of the Pushgateway. Pushed families with
 * these names are always dropped.
 */
public final class TimeFamilies {
    public static final FamilyMetadata PUSH_TIME = new FamilyMetadata(
            "push_time_seconds",
            MetricType.GAUGE,
            Optional.of("Last Unix time when changing this group in the Pushgateway succeeded."),
            Optional.empty());

    public static final FamilyMetadata FAILURE_TIME = new FamilyMetadata(
            "push_failure_time_seconds",
            MetricType.GAUGE,
            Optional.of("Last Unix time when changing this group in the Pushgateway failed."),
            Optional.empty());

    /** Number of these series for each group. */
    public static final long EACH = 2;

    private static final double NANOS_PER_SECOND = 1e9;

    private TimeFamilies() {}

    public static boolean reserves(String name) {
        return name.equals(PUSH_TIME.name()) || name.equals(FAILURE_TIME.name());
    }

    public static MetricFamily pushTime(GroupingKey key, long nanos) {
        return gauge(PUSH_TIME, key, seconds(nanos));
    }

    public static MetricFamily failureTime(GroupingKey key, long nanos) {
        return gauge(FAILURE_TIME, key, seconds(nanos));
    }

    /** Returns a time as a gauge exposes it, which loses the last digits. */
    public static double seconds(long nanos) {
        return nanos / NANOS_PER_SECOND;
    }

    /** Returns the sorted labels of the two series of a group. */
    public static List<Label> labels(GroupingKey key) {
        return withInstance(key.labels());
    }

    /** Returns sorted labels with an empty instance, unless they have one. */
    static List<Label> withInstance(List<Label> sorted) {
        int instance = Collections.binarySearch(sorted, GroupingKey.NO_INSTANCE, Label.BY_NAME);
        if (instance >= 0) {
            return sorted;
        }
        List<Label> labels = new ArrayList<>(sorted);
        labels.add(-instance - 1, GroupingKey.NO_INSTANCE);
        return List.copyOf(labels);
    }

    /** Returns a gauge with one series, which has the labels of the group. */
    public static MetricFamily gauge(FamilyMetadata metadata, GroupingKey key, double number) {
        // Metric.gauge (field 2) with Gauge.value (field 1, double).
        byte[] value = ByteBuffer.allocate(11)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) 0x12)
                .put((byte) 9)
                .put((byte) 0x09)
                .putDouble(number)
                .array();
        return new MetricFamily.Builder().add(labels(key), value).build(metadata);
    }
}
