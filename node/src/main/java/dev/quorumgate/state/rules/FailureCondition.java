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
public record FailureCondition(String metric, GroupSelector labels, Comparison comparison, double number, String text) {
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
    public Optional<Match> firstIn(MetricFamily family) {
        boolean isAbout = isAbout(family.metadata());
        for (MetricCursor series = family.cursor(); isAbout && series.nextMetric(); ) {
            OptionalDouble value = valueAt(series);
            if (value.isPresent() && isMetBy(value.getAsDouble())) {
                return Optional.of(new Match(this, series.labels(), value.getAsDouble()));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the metric name without its {@code _count} or {@code _sum} suffix, or an empty string if it has neither.
     */
    public String distribution() {
        return metric.endsWith("_count") || metric.endsWith("_sum") ? metric.substring(0, metric.lastIndexOf('_')) : "";
    }

    public boolean namesACounter() {
        return metric.endsWith("_total") || !distribution().isEmpty();
    }

    public boolean isAbout(FamilyMetadata family) {
        return family.name().equals(family.type().isPlain() ? metric : distribution());
    }

    /** Returns the work units needed to match a family's labels. The formula is part of the log format. */
    public long stepsToMatch(MetricFamily family) {
        return labels.matchers().isEmpty() ? 0 : family.byteCount() * (1 + labels.programSize() / 8) / 8;
    }

    /** Returns the value of the cursor's current series, or empty if its labels do not match. */
    public OptionalDouble valueAt(MetricCursor series) {
        List<Label> own = labels.matchers().isEmpty() ? List.of() : series.labels();
        for (LabelMatcher matcher : labels.cheapestFirst()) {
            if (!matcher.matches(own.stream()
                    .filter(label -> label.name().equals(matcher.name()))
                    .map(Label::value)
                    .findFirst()
                    .orElse(""))) {
                return OptionalDouble.empty();
            }
        }
        return OptionalDouble.of(valueOf(series));
    }

    /**
     * Returns whether a value that meets the condition may stop meeting it by increasing, as a counter does for
     * {@code rows_total < 10}.
     */
    public boolean mayEndAbove(double value) {
        return value <= number && comparison != Comparison.AT_LEAST;
    }

    public boolean isMetBy(double value) {
        return switch (comparison) {
            case EQUAL -> value == number;
            case NOT_EQUAL -> value != number;
            case AT_MOST -> value <= number;
            case AT_LEAST -> value >= number;
            case LESS -> value < number;
            case GREATER -> value > number;
        };
    }

    private double valueOf(MetricCursor series) {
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
