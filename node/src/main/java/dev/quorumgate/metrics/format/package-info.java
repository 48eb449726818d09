/** Utilities for names, numbers and strings that all exposition formats share. */
@NullMarked
package dev.quorumgate.metrics.format;

import org.jspecify.annotations.NullMarked;
