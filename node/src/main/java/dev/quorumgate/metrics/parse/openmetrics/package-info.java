/**
 * Parses OpenMetrics 1.0. Start at {@link dev.quorumgate.metrics.parse.openmetrics.OpenMetricsParser}.
 *
 * <p>Families are stored as follows:
 *
 * <ul>
 *   <li>counter {@code x} with {@code x_total}: counter {@code x_total}, as in the text format.
 *   <li>info {@code x} with {@code x_info}: gauge {@code x_info}.
 *   <li>stateset {@code x}: gauge {@code x}, with one series per state.
 *   <li>unknown: untyped.
 *   <li>gauge, histogram, summary: unchanged.
 *   <li>gaugehistogram {@code x}: gauge histogram {@code x} with count and sum. As in the Pushgateway, {@code x_gcount}
 *       and {@code x_gsum} are also separate gauges, because histograms in other formats lack these names.
 * </ul>
 *
 * <p>{@code _created} becomes the created timestamp. UNIT and the exemplars of counters and buckets are stored. A
 * missing histogram count is taken from the {@code +Inf} bucket. Sample timestamps are rejected, as in the other
 * formats. Unlike the specification, the parser allows repeated spaces and any order of samples and buckets within a
 * family, but only the escapes {@code \\}, {@code \"} and {@code \n}.
 */
@NullMarked
package dev.quorumgate.metrics.parse.openmetrics;

import org.jspecify.annotations.NullMarked;
