package dev.quorumgate.metrics.sum;

import dev.quorumgate.metrics.model.Warning;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Settings for adding a histogram to a total that has different buckets. Log entries before format 8 have no such
 * policy, and reject these histograms.
 *
 * @param canReset true if a total may be reset to get finer native buckets; false while older totals are being restored
 * @param work receives the cost of the operation, which counts toward the limit per log entry; see
 *     {@link Increment#addTo}
 */
public record BucketMergePolicy(boolean canReset, Consumer<Warning.Kind> warnings, LongConsumer work) {}
