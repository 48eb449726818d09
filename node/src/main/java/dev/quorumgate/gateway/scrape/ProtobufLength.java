package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.write.StoredDistribution;
import java.util.List;

/** Sums the protobuf size of metrics, in bytes, for each {@link FamilyPart}. Must not change once it is cached. */
final class ProtobufLength {
    private long totalBytes;
    private long nativeBytes;

    void add(MetricFamily family) {
        totalBytes += family.byteCount();
        if (family.type().hasBuckets()) {
            for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
                if (StoredDistribution.isScrapedAsNative(metric)) {
                    nativeBytes += metric.metricEnd() - metric.metricStart();
                }
            }
        }
    }

    void add(ProtobufLength other) {
        totalBytes += other.totalBytes;
        nativeBytes += other.nativeBytes;
    }

    long of(FamilyPart part) {
        return switch (part) {
            case WHOLE -> totalBytes;
            case CLASSIC_HISTOGRAMS -> totalBytes - nativeBytes;
            case NATIVE_HISTOGRAMS -> nativeBytes;
        };
    }

    /** Returns the parts that each need a protobuf message. */
    List<FamilyPart> parts() {
        return nativeBytes == 0 || nativeBytes == totalBytes
                ? List.of(FamilyPart.WHOLE)
                : List.of(FamilyPart.CLASSIC_HISTOGRAMS, FamilyPart.NATIVE_HISTOGRAMS);
    }
}
