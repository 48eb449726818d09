/**
 * Metric families, and the formats in which clients push them and Prometheus scrapes them. This package does not depend
 * on the stored state.
 */
@NullMarked
package dev.quorumgate.metrics;

import org.jspecify.annotations.NullMarked;
