package dev.quorumgate.state.rules;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.select.Matching;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * A comparison of a pushed metric with a number, from {@code failed_when}. It is met if it is true for any series.
 *
 * @param text the comparison for people, with the number as it was written
 */
public record FailureCondition(String metric, Comparison comparison, double number, String text) {
    /** As in PromQL, only {@code !=} is true for NaN. */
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

    /** Returns the first series of the metric that meets the condition. A histogram or summary has no single value, and meets none. */
    public Optional<Match> firstIn(MetricFamily family) {
        for (MetricCursor series = family.cursor(); family.type().isPlain() && series.nextMetric(); ) {
            double value = valueOf(series);
            if (isMetBy(value)) {
                return Optional.of(new Match(this, series.labels(), value));
            }
        }
        return Optional.empty();
    }

    public boolean isAbout(FamilyMetadata family) {
        return family.type().isPlain() && family.name().equals(metric);
    }

    public OptionalDouble valueAt(MetricCursor series, Matching matching) {
        return OptionalDouble.of(valueOf(series));
    }

    /** Returns whether a value that meets the condition can outgrow it. */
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

    private static double valueOf(MetricCursor series) {
        try {
            Metric value = Metric.parser()
                    .parseFrom(series.bytes(), series.valueStart(), series.metricEnd() - series.valueStart());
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
