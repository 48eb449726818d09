/**
 * Adds pushed values to stored ones. This is state machine code: its results, byte for byte, belong to the format of
 * the log.
 */
@NullMarked
package dev.quorumgate.metrics.sum;

import org.jspecify.annotations.NullMarked;
