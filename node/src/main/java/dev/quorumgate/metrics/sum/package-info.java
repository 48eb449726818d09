/**
 * Aggregates pushed values into stored totals. This code runs in the state machine, so its results are part of the log
 * format, byte for byte.
 */
@NullMarked
package dev.quorumgate.metrics.sum;

import org.jspecify.annotations.NullMarked;
