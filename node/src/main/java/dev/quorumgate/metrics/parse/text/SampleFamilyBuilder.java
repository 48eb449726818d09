package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.MalformedPushException;

/** A metric family under construction, to which the text and OpenMetrics parsers add samples. */
public interface SampleFamilyBuilder {
    String name();

    /**
     * Returns the metric component, such as the sum or count, that a sample name denotes. The name must belong to this
     * family.
     */
    SamplePart classifySample(String sampleName) throws MalformedPushException;

    /** Returns the collector for this family's samples. */
    FamilySamples samples();
}
