/**
 * Parses Prometheus text format 0.0.4. Start at {@link dev.quorumgate.metrics.parse.text.TextParser}. The
 * {@code openmetrics} package reuses most of these classes.
 */
@NullMarked
package dev.quorumgate.metrics.parse.text;

import org.jspecify.annotations.NullMarked;
