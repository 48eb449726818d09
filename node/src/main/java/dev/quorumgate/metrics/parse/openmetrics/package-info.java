/** Parses OpenMetrics 1.0. Start at {@link dev.quorumgate.metrics.parse.openmetrics.OpenMetricsParser}. */
@NullMarked
package dev.quorumgate.metrics.parse.openmetrics;

import org.jspecify.annotations.NullMarked;
