/** Reads the requests of OTLP, and gives their metrics the names, labels and values that they have in Prometheus. */
@NullMarked
package dev.quorumgate.metrics.parse.otlp;

import org.jspecify.annotations.NullMarked;
