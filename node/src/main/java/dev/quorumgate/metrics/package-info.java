/**
 * Metric families, and the formats in which clients push them and Prometheus scrapes them. Nothing here knows of groups
 * that are stored. {@code docs/internals/formats.md} explains the decisions.
 */
@NullMarked
package dev.quorumgate.metrics;

import org.jspecify.annotations.NullMarked;
