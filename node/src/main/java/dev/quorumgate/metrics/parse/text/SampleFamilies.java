package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.MalformedPushException;

/**
 * The families of a text that is being read.
 *
 * @param <F> the kind of family
 */
public interface SampleFamilies<F extends SampleFamily> {
    /** The family that samples of this name belong to; a new one if there is none. */
    F of(String sampleName) throws MalformedPushException;
}
