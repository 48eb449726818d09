package dev.quorumgate.metrics.model;

import java.util.HexFormat;
import java.util.List;

/** A metric of an OTLP export, with the name and the values that it has in Prometheus. Several points can have the same labels. */
public record ExportedFamily(FamilyMetadata metadata, Temporality temporality, List<Point> points) {
    /** What the value of a point means. */
    public enum Temporality {
        /** A level, which replaces the stored one. */
        CURRENT,
        /** The change since the previous export. */
        DELTA,
        /** The sum since the start of its stream. */
        CUMULATIVE
    }

    /** One value. */
    public record Point(PushedMetric metric, DataPointKey place) {}

    /** Returns the value of a level that has ended. It is a gauge with the NaN by which Prometheus marks a stale series. */
    public static byte[] noValue() {
        return HexFormat.of().parseHex("120909020000000000f07f");
    }
}
