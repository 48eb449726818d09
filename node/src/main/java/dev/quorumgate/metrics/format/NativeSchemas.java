package dev.quorumgate.metrics.format;

/** The range of valid native histogram schemas. A higher schema has narrower buckets. */
public final class NativeSchemas {
    public static final int MIN = -4;
    public static final int MAX = 8;

    private NativeSchemas() {}
}
