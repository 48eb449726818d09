package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.Hash64;
import java.util.stream.Stream;

/**
 * A failed run with the end of its output, as the failure history keeps it.
 *
 * @param bytes the estimated size in memory, which affects eviction and is therefore part of the log format
 */
public record FailedRun(Run run, String output, long bytes, long hash) {
    private static final long OVERHEAD_BYTES = 240;
    private static final int LATIN_1_MAX = 0xFF;

    public static FailedRun of(Run run, String output) {
        long textBytes = Stream.of(output, run.detail(), run.source(), run.host())
                .mapToLong(text -> (text.chars().allMatch(c -> c <= LATIN_1_MAX) ? 1L : 2L) * text.length())
                .sum();
        return new FailedRun(run, output, OVERHEAD_BYTES + textBytes, Hash64.mix(run.hash(), Hash64.of(output)));
    }
}
