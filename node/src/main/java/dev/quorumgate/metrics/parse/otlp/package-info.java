/** Parses OTLP export requests, and translates their metrics to Prometheus names, labels and values. */
@NullMarked
package dev.quorumgate.metrics.parse.otlp;

import org.jspecify.annotations.NullMarked;
