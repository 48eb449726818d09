package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.MalformedPushException;

/**
 * Resolves sample names to metric families while a text or OpenMetrics body is parsed.
 *
 * @param <F> the format's family builder
 */
public interface FamilyResolver<F extends SampleFamilyBuilder> {
    /** Returns the family that a sample name belongs to, and creates the family if necessary. */
    F resolveFamily(String sampleName) throws MalformedPushException;
}
