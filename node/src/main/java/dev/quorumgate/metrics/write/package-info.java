/**
 * Writes metrics for scrapes. {@link dev.quorumgate.metrics.write.ExpositionFormat} selects the format by the
 * {@code Accept} header.
 */
@NullMarked
package dev.quorumgate.metrics.write;

import org.jspecify.annotations.NullMarked;
