package dev.quorumgate.metrics.parse.openmetrics;

import dev.quorumgate.metrics.format.Decimals;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.text.CounterSamples;
import dev.quorumgate.metrics.parse.text.FamilySamples;
import dev.quorumgate.metrics.parse.text.HistogramSamples;
import dev.quorumgate.metrics.parse.text.PlainSamples;
import dev.quorumgate.metrics.parse.text.SampleFamily;
import dev.quorumgate.metrics.parse.text.SamplePart;
import dev.quorumgate.metrics.parse.text.SummarySamples;
import dev.quorumgate.metrics.parse.text.TextScanner;
import dev.quorumgate.metrics.parse.text.UnixSeconds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects and validates the metadata and samples of one OpenMetrics family during parsing. */
final class OpenMetricsFamily implements SampleFamily {
    private final String name;
    private final TextScanner where;
    private OpenMetricsType type = OpenMetricsType.UNKNOWN;
    private boolean typeDeclared;
    private Optional<String> help = Optional.empty();
    private Optional<String> unit = Optional.empty();
    private @Nullable FamilySamples samples;

    /**
     * A gauge histogram's {@code _gcount} and {@code _gsum} samples, by name. Only OpenMetrics uses these suffixes, so
     * the samples are also stored as gauges. As with the Pushgateway, queries then find them after a scrape in any
     * format.
     */
    private final Map<String, PlainSamples> gauges = new TreeMap<>();

    OpenMetricsFamily(String name, TextScanner where) {
        this.name = name;
        this.where = where;
    }

    @Override
    public String name() {
        return name;
    }

    OpenMetricsType type() {
        return type;
    }

    boolean hasSamples() {
        return samples != null;
    }

    void declareType(OpenMetricsType declared) throws MalformedPushException {
        if (typeDeclared) {
            throw second("TYPE");
        }
        type = declared;
        typeDeclared = true;
    }

    void setHelp(String text) throws MalformedPushException {
        if (help.isPresent()) {
            throw second("HELP");
        }
        help = Optional.of(text);
    }

    void setUnit(String newUnit) throws MalformedPushException {
        if (unit.isPresent()) {
            throw second("UNIT");
        }
        if (!newUnit.isEmpty() && !name.endsWith("_" + newUnit)) {
            throw where.error("unit " + GoQuote.quote(newUnit) + " is not the suffix of metric name " + quotedName());
        }
        unit = Optional.of(newUnit);
    }

    private MalformedPushException second(String keyword) {
        return where.error("second " + keyword + " line for metric name " + quotedName());
    }

    /** Returns whether a sample name is the family name plus a suffix that the family's type allows. */
    boolean owns(String sampleName) {
        return part(sampleName).isPresent();
    }

    private Optional<SamplePart> part(String sampleName) {
        return sampleName.startsWith(name) ? type.part(sampleName.substring(name.length())) : Optional.empty();
    }

    @Override
    public SamplePart partOf(String sampleName) throws MalformedPushException {
        return part(sampleName)
                .orElseThrow(() -> where.error("samples of " + family() + " are named " + type.sampleNames(name)
                        + ", got " + GoQuote.quote(sampleName)));
    }

    @Override
    public FamilySamples samples() {
        if (samples == null) {
            samples = switch (type) {
                case COUNTER -> new CounterSamples(name, where);
                case GAUGE, INFO, STATESET -> new PlainSamples(MetricType.GAUGE);
                case UNKNOWN -> new PlainSamples(MetricType.UNTYPED);
                case SUMMARY -> new SummarySamples(name, where);
                case HISTOGRAM, GAUGEHISTOGRAM -> new HistogramSamples(name, where);
            };
        }
        return samples;
    }

    /** Validates a sample against the family's type, and adds the sample. */
    void add(SamplePart part, List<Label> labels, double bound, double value) throws MalformedPushException {
        switch (part) {
            case CREATED -> require(UnixSeconds.fits(value), "a time in Unix seconds as \"_created\"", value);
            case VALUE -> checkValue(labels, bound, value);
            case SUM, COUNT -> {
                // FamilySamples validates these, as for text format 0.0.4.
            }
        }
        samples().add(part, labels, bound, value);
        if (type == OpenMetricsType.GAUGEHISTOGRAM && part != SamplePart.VALUE) {
            gauges.computeIfAbsent(name + type.suffix(part), any -> new PlainSamples(MetricType.GAUGE))
                    .add(SamplePart.VALUE, labels, bound, value);
        }
        if (part == SamplePart.VALUE && type.kept().hasBuckets() && bound == Double.POSITIVE_INFINITY) {
            // The count is optional if there is no sum, and equals the value of the +Inf bucket.
            samples().add(SamplePart.COUNT, labels, bound, value);
        }
    }

    private void checkValue(List<Label> labels, double bound, double value) throws MalformedPushException {
        switch (type) {
            case COUNTER -> require(value >= 0, "a non-negative number", value);
            case INFO -> require(value == 1, "the value 1", value);
            case STATESET -> {
                require(value == 0 || value == 1, "the value 0 or 1", value);
                if (labels.stream().noneMatch(label -> label.name().equals(name))) {
                    throw where.error(family() + " needs a label " + quotedName() + " with the name of the state");
                }
            }
            case HISTOGRAM, GAUGEHISTOGRAM -> requireSeparator(bound, "le");
            case SUMMARY -> requireSeparator(bound, "quantile");
            case GAUGE, UNKNOWN -> {
                // Any value is valid.
            }
        }
    }

    private void require(boolean isValid, String expected, double value) throws MalformedPushException {
        if (!isValid) {
            throw where.error(family() + " needs " + expected + ", got " + Decimals.format(value));
        }
    }

    private void requireSeparator(double bound, String label) throws MalformedPushException {
        if (Double.isNaN(bound)) {
            throw where.error(family() + " needs a number in label \"" + label + "\"");
        }
    }

    /**
     * Returns the families to store: this family and, for a gauge histogram, its {@code _gcount} and {@code _gsum}
     * gauges.
     */
    List<PushedFamily> close() throws MalformedPushException {
        boolean unitless = type == OpenMetricsType.INFO || type == OpenMetricsType.STATESET;
        if (unitless && unit.filter(text -> !text.isEmpty()).isPresent()) {
            throw where.error(family() + " must not have a unit");
        }
        FamilyMetadata metadata =
                new FamilyMetadata(type.keptName(name), type.kept(), help, unit.filter(text -> !text.isEmpty()));
        List<PushedFamily> families = new ArrayList<>();
        families.add(new PushedFamily(metadata, samples().metrics()));
        gauges.forEach((gauge, values) -> families.add(new PushedFamily(
                new FamilyMetadata(gauge, MetricType.GAUGE, help, Optional.empty()), values.metrics())));
        return families;
    }

    private String family() {
        return type.word() + " " + quotedName();
    }

    private String quotedName() {
        return GoQuote.quote(name);
    }
}
