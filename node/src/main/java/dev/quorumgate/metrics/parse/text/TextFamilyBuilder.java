package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A family in text 0.0.4 while its lines are parsed. */
public final class TextFamilyBuilder implements SampleFamily {
    private final String name;
    private final TextScanner where;
    private MetricType type = MetricType.UNTYPED;
    private @Nullable String help;
    private @Nullable FamilySamples samples;

    TextFamilyBuilder(String name, TextScanner where) {
        this.name = name;
        this.where = where;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public SamplePart partOf(String sampleName) {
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

    /** The declared type, or untyped. */
    MetricType type() {
        return type;
    }

    /** Whether a TYPE line may declare this type: it must agree with those before it. */
    boolean mayBe(MetricType declared) {
        return type.fits(declared) || type == MetricType.UNTYPED;
    }

    /** Whether this type would have given the samples above another meaning. */
    boolean isTypeLate(MetricType declared) {
        return type == MetricType.UNTYPED && hasSamples() && !declared.isPlain();
    }

    /** Sets the type of a TYPE line, which {@link #mayBe}. Untyped changes nothing. */
    void declareType(MetricType declared) {
        type = declared == MetricType.UNTYPED ? type : declared;
    }

    boolean hasSamples() {
        return samples != null;
    }

    /** After the first call the type of the samples is fixed. */
    @Override
    public FamilySamples samples() {
        if (samples == null) {
            samples = switch (type) {
                case COUNTER, GAUGE, UNTYPED -> new PlainSamples(type);
                case SUMMARY -> new SummarySamples(name, where);
                case HISTOGRAM, GAUGE_HISTOGRAM -> new HistogramSamples(name, where);
            };
        }
        return samples;
    }

    PushedFamily close() throws MalformedPushException {
        FamilyMetadata metadata = new FamilyMetadata(name, type, Optional.ofNullable(help), Optional.empty());
        return new PushedFamily(metadata, metrics());
    }

    private List<PushedMetric> metrics() throws MalformedPushException {
        List<PushedMetric> metrics = samples().metrics();
        // The TYPE line may follow the samples.
        return type.isPlain() && metrics.get(0).value()[0] != type.valueTag()
                ? metrics.stream().map(metric -> metric.as(type)).toList()
                : metrics;
    }
}
