package dev.quorumgate.metrics.format;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Timestamp;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.Quantile;
import dev.quorumgate.proto.client.Summary;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats parsed metric families as short lines for assertions, such as {@code gauge m{a="b"} 1} and {@code histogram
 * h{} count=3 1:2}.
 */
public final class FamilyFormatter {
    private FamilyFormatter() {}

    public static List<String> toLines(List<PushedFamily> families) {
        List<String> lines = new ArrayList<>();
        for (PushedFamily family : families) {
            family.metadata().help().ifPresent(help -> lines.add("help " + family.name() + ": " + help));
            family.metadata().unit().ifPresent(unit -> lines.add("unit " + family.name() + ": " + unit));
            for (PushedMetric metric : family.metrics()) {
                lines.add(family.type().lowerCaseName() + " " + family.name() + Label.format(metric.labels())
                        + formatValue(metric) + (metric.timestamp().isPresent() ? " timestamped" : "")
                        + (metric.matchesFamilyType() ? "" : " unfit"));
            }
        }
        return lines;
    }

    private static String formatValue(PushedMetric pushed) {
        try {
            Metric metric = Metric.parseFrom(pushed.value());
            StringBuilder text = new StringBuilder();
            if (metric.hasGauge()) {
                text.append(formatNumber(metric.getGauge().getValue()));
            }
            if (metric.hasCounter()) {
                text.append(formatNumber(metric.getCounter().getValue()));
                text.append(formatCreated(
                        metric.getCounter().hasCreatedTimestamp(),
                        metric.getCounter().getCreatedTimestamp()));
                if (metric.getCounter().hasExemplar()) {
                    text.append(formatExemplar(metric.getCounter().getExemplar()));
                }
            }
            if (metric.hasUntyped()) {
                text.append(formatNumber(metric.getUntyped().getValue()));
            }
            if (metric.hasSummary()) {
                appendSummary(text, metric.getSummary());
            }
            if (metric.hasHistogram()) {
                appendHistogram(text, metric.getHistogram());
            }
            return text.toString();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("not the fields of a metric", e);
        }
    }

    private static void appendSummary(StringBuilder text, Summary summary) {
        if (summary.hasSampleCount()) {
            text.append(" count=").append(Long.toUnsignedString(summary.getSampleCount()));
        }
        if (summary.hasSampleSum()) {
            text.append(" sum=").append(Decimals.format(summary.getSampleSum()));
        }
        text.append(formatCreated(summary.hasCreatedTimestamp(), summary.getCreatedTimestamp()));
        for (Quantile quantile : summary.getQuantileList()) {
            text.append(formatNumber(quantile.getQuantile())).append(':').append(Decimals.format(quantile.getValue()));
        }
    }

    private static void appendHistogram(StringBuilder text, Histogram histogram) {
        if (histogram.hasSampleCount()) {
            text.append(" count=").append(Long.toUnsignedString(histogram.getSampleCount()));
        }
        if (histogram.hasSampleCountFloat()) {
            text.append(" floatCount=").append(Decimals.format(histogram.getSampleCountFloat()));
        }
        if (histogram.hasSampleSum()) {
            text.append(" sum=").append(Decimals.format(histogram.getSampleSum()));
        }
        text.append(formatCreated(histogram.hasCreatedTimestamp(), histogram.getCreatedTimestamp()));
        for (Bucket bucket : histogram.getBucketList()) {
            text.append(formatNumber(bucket.getUpperBound())).append(':');
            if (bucket.hasCumulativeCountFloat()) {
                text.append("float ").append(Decimals.format(bucket.getCumulativeCountFloat()));
            } else {
                text.append(Long.toUnsignedString(bucket.getCumulativeCount()));
            }
            if (bucket.hasExemplar()) {
                text.append(formatExemplar(bucket.getExemplar()));
            }
        }
    }

    private static String formatCreated(boolean isPresent, Timestamp time) {
        return isPresent ? " created=" + formatTime(time) : "";
    }

    private static String formatExemplar(Exemplar exemplar) {
        List<Label> labels = exemplar.getLabelList().stream()
                .map(pair -> new Label(pair.getName(), pair.getValue()))
                .toList();
        return " # " + Label.format(labels) + formatNumber(exemplar.getValue())
                + (exemplar.hasTimestamp() ? " " + formatTime(exemplar.getTimestamp()) : "");
    }

    /** Formats a timestamp as seconds with nine decimal places. */
    private static String formatTime(Timestamp time) {
        return BigDecimal.valueOf(time.getSeconds())
                .add(BigDecimal.valueOf(time.getNanos(), 9))
                .toPlainString();
    }

    private static String formatNumber(double value) {
        return " " + Decimals.format(value);
    }
}
