package dev.quorumgate.state.command;

/**
 * Limits for a single push. The node that receives the push checks them before the log, because nothing else depends on them.
 *
 * @param series in one push
 * @param labels of a series, including grouping labels and {@code instance}
 * @param labelNameBytes in UTF-8
 * @param labelValueBytes in UTF-8
 */
public record PushLimits(long series, long labels, long labelNameBytes, long labelValueBytes) {
    public static final PushLimits UNLIMITED =
            new PushLimits(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
}
