package dev.quorumgate.metrics.model;

import java.util.HexFormat;
import java.util.List;

/**
 * A metric from an OTLP export, translated to its Prometheus name and values. Several data points can have the same
 * labels.
 *
 * @param isUpDownCounter true if the points are the current values of a sum that can fall
 */
public record ExportedFamily(
        FamilyMetadata metadata, Temporality temporality, boolean isUpDownCounter, List<Point> points) {
    /** How a data point's value relates to earlier values of its series. */
    public enum Temporality {
        /** A current value, like a gauge, which replaces the stored value. */
        CURRENT,
        /** The change since the previous export. */
        DELTA,
        /** The running sum since the data point's start time. */
        CUMULATIVE
    }

    /** An OTLP data point, translated to a Prometheus metric. */
    public record Point(PushedMetric metric, DataPointKey key) {}

    /**
     * Returns the encoded value that marks the end of a gauge series: the NaN that Prometheus uses as its staleness
     * marker.
     */
    public static byte[] staleMarker() {
        return HexFormat.of().parseHex("120909020000000000f07f");
    }
}
