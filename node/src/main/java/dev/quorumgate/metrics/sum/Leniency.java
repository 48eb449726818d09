package dev.quorumgate.metrics.sum;

import dev.quorumgate.metrics.model.Warning;
import java.util.function.Consumer;

/**
 * Lets a sum take histograms with other buckets. Log entries before format 8 refuse those.
 *
 * @param mayRestart whether a total may start again to get finer buckets; not while older totals are brought back
 */
public record Leniency(boolean mayRestart, Consumer<Warning.Kind> warnings) {
    public static final Leniency FOR_TOTALS = new Leniency(false, kind -> {});
}
