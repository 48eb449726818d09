package dev.quorumgate.metrics.sum;

import dev.quorumgate.metrics.model.Warning;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Lets a sum take histograms with other buckets. Log entries before format 8 refuse those.
 *
 * @param mayRestart whether a total may start again to get finer buckets; not while older totals are brought back
 * @param work see {@link Increment#addTo}
 */
public record BucketMergePolicy(boolean mayRestart, Consumer<Warning.Kind> warnings, LongConsumer work) {}
