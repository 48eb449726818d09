package dev.quorumgate.state.rules;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * A {@code failed_when} condition, which compares a pushed metric with a threshold. The condition is met if the
 * comparison is true for any selected series.
 *
 * @param metric the metric name, which may be the {@code _count} or {@code _sum} of a histogram or summary
 * @param labels selects the series to compare
 * @param text the human-readable condition, with the threshold as the operator wrote it
 */
public record FailureCondition(
        String metric, GroupSelector labels, Comparison comparison, double threshold, String text) {
    /** A comparison operator. As in PromQL, only {@code !=} is true for NaN. */
    public enum Comparison {
        EQUAL("=="),
        NOT_EQUAL("!="),
        AT_MOST("<="),
        AT_LEAST(">="),
        LESS("<"),
        GREATER(">");

        private final String symbol;

        Comparison(String symbol) {
            this.symbol = symbol;
        }

        public String symbol() {
            return symbol;
        }
    }

    /** A series that meets a condition, with all its labels. */
    public record Match(FailureCondition condition, List<Label> labels, double value) {}

    /** Returns the first series of a family that meets the condition. */
    public Optional<Match> findFirstMatch(MetricFamily family) {
        boolean applies = appliesTo(family.metadata());
        for (MetricCursor series = family.cursor(); applies && series.nextMetric(); ) {
            OptionalDouble value = readValueIfSelected(series);
            if (value.isPresent() && isMetBy(value.getAsDouble())) {
                return Optional.of(new Match(this, series.labels(), value.getAsDouble()));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the metric name without its {@code _count} or {@code _sum} suffix, or an empty string if it has neither.
     */
    public String distributionName() {
        return metric.endsWith("_count") || metric.endsWith("_sum") ? metric.substring(0, metric.lastIndexOf('_')) : "";
    }

    public boolean hasCounterName() {
        return metric.endsWith("_total") || !distributionName().isEmpty();
    }

    public boolean appliesTo(FamilyMetadata family) {
        return family.name().equals(family.type().isScalar() ? metric : distributionName());
    }

    /** Returns the work units needed to match a family's labels. The formula is part of the log format. */
    public long workToMatch(MetricFamily family) {
        return labels.matchers().isEmpty() ? 0 : family.byteCount() * (1 + labels.programSize() / 8) / 8;
    }

    /** Returns the value of the cursor's current series, or empty if its labels do not match. */
    public OptionalDouble readValueIfSelected(MetricCursor series) {
        List<Label> seriesLabels = labels.matchers().isEmpty() ? List.of() : series.labels();
        for (LabelMatcher matcher : labels.matchersByCost()) {
            if (!matcher.matches(matcher.findLabelValue(seriesLabels))) {
                return OptionalDouble.empty();
            }
        }
        return OptionalDouble.of(readValue(series));
    }

    /**
     * Returns whether a value that meets the condition may stop meeting it by increasing, as a counter does for
     * {@code rows_total < 10}.
     */
    public boolean canClearByIncreasing(double value) {
        return value <= threshold && comparison != Comparison.AT_LEAST;
    }

    public boolean isMetBy(double value) {
        return switch (comparison) {
            case EQUAL -> value == threshold;
            case NOT_EQUAL -> value != threshold;
            case AT_MOST -> value <= threshold;
            case AT_LEAST -> value >= threshold;
            case LESS -> value < threshold;
            case GREATER -> value > threshold;
        };
    }

    private double readValue(MetricCursor series) {
        try {
            Metric value = Metric.parser()
                    .parseFrom(series.bytes(), series.valueStart(), series.metricEnd() - series.valueStart());
            if (value.hasHistogram() || value.hasSummary()) {
                return metric.endsWith("_sum")
                        ? value.getHistogram().getSampleSum()
                                + value.getSummary().getSampleSum()
                        : Math.max(value.getHistogram().getSampleCountFloat(), (double)
                                (value.getHistogram().getSampleCount()
                                        + value.getSummary().getSampleCount()));
            }
            return value.hasCounter()
                    ? value.getCounter().getValue()
                    : value.hasGauge()
                            ? value.getGauge().getValue()
                            : value.getUntyped().getValue();
        } catch (InvalidProtocolBufferException e) {
            return Double.NaN;
        }
    }
}
