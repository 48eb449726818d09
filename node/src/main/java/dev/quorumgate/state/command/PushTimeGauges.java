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
 * The {@code push_time_seconds} and {@code push_failure_time_seconds} gauges that the gateway maintains for each group.
 * Their names and HELP texts match the Pushgateway's. Pushed families with these names are always dropped.
 */
public final class PushTimeGauges {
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

    /** The number of timestamp gauge series that each group exposes. */
    public static final long SERIES_PER_GROUP = 2;

    private static final double NANOS_PER_SECOND = 1e9;

    private PushTimeGauges() {}

    public static boolean isReservedName(String name) {
        return name.equals(PUSH_TIME.name()) || name.equals(FAILURE_TIME.name());
    }

    public static MetricFamily pushTimeGauge(GroupingKey key, long nanos) {
        return createGauge(PUSH_TIME, key, toSeconds(nanos));
    }

    public static MetricFamily failureTimeGauge(GroupingKey key, long nanos) {
        return createGauge(FAILURE_TIME, key, toSeconds(nanos));
    }

    /** Converts nanoseconds to the seconds that a gauge exposes, which loses some precision. */
    public static double toSeconds(long nanos) {
        return nanos / NANOS_PER_SECOND;
    }

    /** Returns the sorted labels of a group's timestamp gauges. */
    public static List<Label> seriesLabels(GroupingKey key) {
        return withInstanceLabel(key.labels());
    }

    /**
     * Returns the sorted labels with {@code instance=""} inserted, unless they already have an {@code instance} label.
     */
    static List<Label> withInstanceLabel(List<Label> sorted) {
        int instance = Collections.binarySearch(sorted, GroupingKey.NO_INSTANCE, Label.BY_NAME);
        if (instance >= 0) {
            return sorted;
        }
        List<Label> labels = new ArrayList<>(sorted);
        labels.add(-instance - 1, GroupingKey.NO_INSTANCE);
        return List.copyOf(labels);
    }

    /** Creates a gauge family with a single series that has the group's labels. */
    public static MetricFamily createGauge(FamilyMetadata metadata, GroupingKey key, double number) {
        // Metric.gauge (field 2) with Gauge.value (field 1, double).
        byte[] value = ByteBuffer.allocate(11)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) 0x12)
                .put((byte) 9)
                .put((byte) 0x09)
                .putDouble(number)
                .array();
        return new MetricFamily.Builder().add(seriesLabels(key), value).build(metadata);
    }
}
