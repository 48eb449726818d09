/**
 * Metric families, and the formats in which clients push them and Prometheus scrapes them. This package does not depend
 * on the stored state. See {@code docs/internals/formats.md} for the design.
 */
@NullMarked
package dev.quorumgate.metrics;

import org.jspecify.annotations.NullMarked;
