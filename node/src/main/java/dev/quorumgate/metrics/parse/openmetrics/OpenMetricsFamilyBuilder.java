package dev.quorumgate.metrics.parse.openmetrics;

import dev.quorumgate.common.text.Reason;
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
import dev.quorumgate.metrics.parse.text.SampleFamilyBuilder;
import dev.quorumgate.metrics.parse.text.SamplePart;
import dev.quorumgate.metrics.parse.text.ScalarSamples;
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
final class OpenMetricsFamilyBuilder implements SampleFamilyBuilder {
    private final String name;
    private final TextScanner scanner;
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
    private final Map<String, ScalarSamples> gauges = new TreeMap<>();

    OpenMetricsFamilyBuilder(String name, TextScanner scanner) {
        this.name = name;
        this.scanner = scanner;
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
            throw duplicateLineError("TYPE");
        }
        type = declared;
        typeDeclared = true;
    }

    void setHelp(String text) throws MalformedPushException {
        if (help.isPresent()) {
            throw duplicateLineError("HELP");
        }
        help = Optional.of(text);
    }

    void setUnit(String newUnit) throws MalformedPushException {
        if (unit.isPresent()) {
            throw duplicateLineError("UNIT");
        }
        if (!newUnit.isEmpty() && !name.endsWith("_" + newUnit)) {
            throw scanner.newError(
                    Reason.of("unit %s is not the suffix of metric name %s", GoQuote.quote(newUnit), quotedName()));
        }
        unit = Optional.of(newUnit);
    }

    private MalformedPushException duplicateLineError(String keyword) {
        return scanner.newError(Reason.of("second %s line for metric name %s", Reason.ofPublic(keyword), quotedName()));
    }

    /** Returns whether a sample name is the family name plus a suffix that the family's type allows. */
    boolean acceptsSampleName(String sampleName) {
        return findSamplePart(sampleName).isPresent();
    }

    private Optional<SamplePart> findSamplePart(String sampleName) {
        return sampleName.startsWith(name) ? type.partForSuffix(sampleName.substring(name.length())) : Optional.empty();
    }

    @Override
    public SamplePart classifySample(String sampleName) throws MalformedPushException {
        return findSamplePart(sampleName)
                .orElseThrow(() -> scanner.newError(Reason.of(
                        "samples of %s are named %s, got %s",
                        describeFamily(), type.formatSampleNames(name), GoQuote.quote(sampleName))));
    }

    @Override
    public FamilySamples samples() {
        if (samples == null) {
            scanner.memory().chargeFamily(scanner.lineLength());
            samples = switch (type) {
                case COUNTER -> new CounterSamples(name, scanner);
                case GAUGE, INFO, STATESET -> new ScalarSamples(MetricType.GAUGE);
                case UNKNOWN -> new ScalarSamples(MetricType.UNTYPED);
                case SUMMARY -> new SummarySamples(name, scanner);
                case HISTOGRAM, GAUGEHISTOGRAM -> new HistogramSamples(name, scanner);
            };
        }
        return samples;
    }

    /** Validates a sample against the family's type, and adds the sample. */
    void addSample(SamplePart part, List<Label> labels, double bound, double value) throws MalformedPushException {
        switch (part) {
            case CREATED ->
                requireValidValue(UnixSeconds.isInRange(value), "a time in Unix seconds as \"_created\"", value);
            case VALUE -> checkValue(labels, bound, value);
            case SUM, COUNT -> {
                // FamilySamples validates these, as for text format 0.0.4.
            }
        }
        samples().add(part, labels, bound, value);
        if (type == OpenMetricsType.GAUGEHISTOGRAM && part != SamplePart.VALUE) {
            gauges.computeIfAbsent(name + type.suffixFor(part), unused -> new ScalarSamples(MetricType.GAUGE))
                    .add(SamplePart.VALUE, labels, bound, value);
        }
        if (part == SamplePart.VALUE && type.storedType().hasBuckets() && bound == Double.POSITIVE_INFINITY) {
            // The count is optional if there is no sum, and equals the value of the +Inf bucket.
            samples().add(SamplePart.COUNT, labels, bound, value);
        }
    }

    private void checkValue(List<Label> labels, double bound, double value) throws MalformedPushException {
        switch (type) {
            case COUNTER -> requireValidValue(value >= 0, "a non-negative number", value);
            case INFO -> requireValidValue(value == 1, "the value 1", value);
            case STATESET -> {
                requireValidValue(value == 0 || value == 1, "the value 0 or 1", value);
                if (labels.stream().noneMatch(label -> label.name().equals(name))) {
                    throw scanner.newError(Reason.of(
                            "%s needs a label %s with the name of the state", describeFamily(), quotedName()));
                }
            }
            case HISTOGRAM, GAUGEHISTOGRAM -> requireBoundLabel(bound, "le");
            case SUMMARY -> requireBoundLabel(bound, "quantile");
            case GAUGE, UNKNOWN -> {
                // Any value is valid.
            }
        }
    }

    private void requireValidValue(boolean isValid, String expected, double value) throws MalformedPushException {
        if (!isValid) {
            throw scanner.newError(Reason.of(
                    "%s needs %s, got %s", describeFamily(), Reason.ofPublic(expected), Decimals.format(value)));
        }
    }

    private void requireBoundLabel(double bound, String label) throws MalformedPushException {
        if (Double.isNaN(bound)) {
            throw scanner.newError(
                    Reason.of("%s needs a number in label \"%s\"", describeFamily(), Reason.ofPublic(label)));
        }
    }

    /**
     * Returns the families to store: this family and, for a gauge histogram, its {@code _gcount} and {@code _gsum}
     * gauges.
     */
    List<PushedFamily> build() throws MalformedPushException {
        boolean unitless = type == OpenMetricsType.INFO || type == OpenMetricsType.STATESET;
        if (unitless && unit.filter(text -> !text.isEmpty()).isPresent()) {
            throw scanner.newError(Reason.of("%s must not have a unit", describeFamily()));
        }
        FamilyMetadata metadata = new FamilyMetadata(
                type.storedName(name), type.storedType(), help, unit.filter(text -> !text.isEmpty()));
        List<PushedFamily> families = new ArrayList<>();
        families.add(new PushedFamily(metadata, samples().buildMetrics()));
        gauges.forEach((gauge, values) -> families.add(new PushedFamily(
                new FamilyMetadata(gauge, MetricType.GAUGE, help, Optional.empty()), values.buildMetrics())));
        return families;
    }

    private Reason describeFamily() {
        return Reason.of("%s %s", Reason.ofPublic(type.keyword()), quotedName());
    }

    private String quotedName() {
        return GoQuote.quote(name);
    }
}
