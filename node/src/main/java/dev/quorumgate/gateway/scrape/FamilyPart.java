package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.write.StoredDistribution;
import java.util.function.Consumer;

/**
 * The series of a family that are written under one header.
 *
 * <p>In protobuf, a family with both classic and native histograms is written as two messages with the same name.
 * Prometheus before 3.8 reads all histograms of a message as the kind of the first one, and then either rejects the
 * whole scrape or loses native buckets.
 */
enum FamilyPart {
    WHOLE,
    CLASSIC_HISTOGRAMS,
    NATIVE_HISTOGRAMS;

    /** Returns a consumer that passes only this part's series to {@code action}. */
    Consumer<MetricFamily> filter(Consumer<MetricFamily> action) {
        if (this == WHOLE) {
            return action;
        }
        MetricFamily.Builder series = new MetricFamily.Builder();
        return family -> {
            for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
                if (StoredDistribution.isScrapedAsNative(metric) == (this == NATIVE_HISTOGRAMS)) {
                    action.accept(series.add(metric).build(family.metadata()));
                }
            }
        };
    }
}
