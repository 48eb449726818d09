package dev.quorumgate.state.command;

/**
 * The size limits for a single push. They do not involve stored data, so the receiving node checks them before the push
 * reaches the Raft log.
 *
 * @param series the maximum number of series in one push
 * @param labels the maximum number of labels per series, including the grouping labels and {@code instance}
 * @param labelNameBytes the maximum length of a label name, in UTF-8 bytes
 * @param labelValueBytes the maximum length of a label value, in UTF-8 bytes
 */
public record PushLimits(long series, long labels, long labelNameBytes, long labelValueBytes) {
    public static final PushLimits UNLIMITED =
            new PushLimits(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
}
