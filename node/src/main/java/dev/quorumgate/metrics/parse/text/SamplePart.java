package dev.quorumgate.metrics.parse.text;

/** Which part of a metric a sample line holds. */
public enum SamplePart {
    /** The value, or that of one quantile or bucket. */
    VALUE,
    SUM,
    COUNT,
    /** When the metric began to count. OpenMetrics only. */
    CREATED;

    public static final String SUM_SUFFIX = "_sum";
    public static final String COUNT_SUFFIX = "_count";
    public static final String BUCKET_SUFFIX = "_bucket";
}
