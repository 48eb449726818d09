package dev.quorumgate.metrics.parse.text;

/** The component of a metric that a sample line provides, as indicated by the suffix of the sample name. */
public enum SamplePart {
    /** The value of a scalar metric, a quantile or a bucket. */
    VALUE,
    SUM,
    COUNT,
    /** The time at which the metric started counting. OpenMetrics only. */
    CREATED;

    public static final String SUM_SUFFIX = "_sum";
    public static final String COUNT_SUFFIX = "_count";
    public static final String BUCKET_SUFFIX = "_bucket";
}
