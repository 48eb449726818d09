package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects the metadata and samples of one family in text format 0.0.4 during parsing. */
public final class TextFamilyBuilder implements SampleFamilyBuilder {
    private final String name;
    private final TextScanner scanner;
    private MetricType type = MetricType.UNTYPED;
    private @Nullable String help;
    private @Nullable FamilySamples samples;

    TextFamilyBuilder(String name, TextScanner scanner) {
        this.name = name;
        this.scanner = scanner;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public SamplePart classifySample(String sampleName) {
        if (sampleName.length() == name.length()) {
            return SamplePart.VALUE;
        }
        if (sampleName.endsWith(SamplePart.SUM_SUFFIX)) {
            return SamplePart.SUM;
        }
        return sampleName.endsWith(SamplePart.COUNT_SUFFIX) ? SamplePart.COUNT : SamplePart.VALUE;
    }

    boolean hasHelp() {
        return help != null;
    }

    void setHelp(String text) {
        help = text;
    }

    /** Returns the declared type, or untyped if no type has been declared. */
    MetricType type() {
        return type;
    }

    /** Returns whether a declared type is compatible with the family's earlier TYPE lines. */
    boolean canDeclareType(MetricType declared) {
        return type.isCompatibleWith(declared) || type == MetricType.UNTYPED;
    }

    /** Returns whether a type declaration changes the meaning of samples that were already parsed as untyped. */
    boolean isLateTypeDeclaration(MetricType declared) {
        return type == MetricType.UNTYPED && hasSamples() && !declared.isScalar();
    }

    /**
     * Applies a TYPE line, whose type must satisfy {@link #canDeclareType}. Declaring the family untyped has no effect.
     */
    void declareType(MetricType declared) {
        type = declared == MetricType.UNTYPED ? type : declared;
    }

    boolean hasSamples() {
        return samples != null;
    }

    /** Returns the sample collector. The first call creates the collector for the type declared so far. */
    @Override
    public FamilySamples samples() {
        if (samples == null) {
            scanner.memory().chargeFamily(scanner.lineLength());
            samples = switch (type) {
                case COUNTER, GAUGE, UNTYPED -> new ScalarSamples(type);
                case SUMMARY -> new SummarySamples(name, scanner);
                case HISTOGRAM, GAUGE_HISTOGRAM -> new HistogramSamples(name, scanner);
            };
        }
        return samples;
    }

    PushedFamily build() throws MalformedPushException {
        FamilyMetadata metadata = new FamilyMetadata(name, type, Optional.ofNullable(help), Optional.empty());
        return new PushedFamily(metadata, buildMetrics());
    }

    private List<PushedMetric> buildMetrics() throws MalformedPushException {
        List<PushedMetric> metrics = samples().buildMetrics();
        // The TYPE line may follow the samples.
        return type.isScalar() && metrics.get(0).value()[0] != type.valueTag()
                ? metrics.stream().map(metric -> metric.withType(type)).toList()
                : metrics;
    }
}
