package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.Counts;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.Quantile;
import dev.quorumgate.proto.client.Summary;

/** Collects the samples of a summary family. */
public final class SummarySamples extends DistributionSamples {
    public SummarySamples(String name, TextScanner scanner) {
        super("quantile", "summary", name, scanner);
    }

    @Override
    void checkCount(double count) throws MalformedPushException {
        checkNonNegative("count", count);
        if (!Counts.fitsInUint64(count)) {
            throw newError(Reason.of("count beyond 64 bits"));
        }
    }

    @Override
    void checkValue(double value) {
        // A quantile may have any value.
    }

    @Override
    Metric toProto(DistributionBuilder metric) {
        Summary.Builder summary = Summary.newBuilder();
        if (metric.hasCount()) {
            summary.setSampleCount(Counts.toUnsigned(metric.count()));
        }
        if (metric.hasSum()) {
            summary.setSampleSum(metric.sum());
        }
        if (metric.createdTimestamp() != null) {
            summary.setCreatedTimestamp(metric.createdTimestamp());
        }
        for (int i = 0; i < metric.size(); i++) {
            summary.addQuantile(
                    Quantile.newBuilder().setQuantile(metric.bound(i)).setValue(metric.value(i)));
        }
        return Metric.newBuilder().setSummary(summary).build();
    }
}
