/**
 * The domain's value types: grouping keys, labels and metric families.
 *
 * <p>The gateway interprets names, types and labels, but not sample values, so a family's metrics are stored as bytes
 * in the Prometheus protobuf format. The node that receives a push encodes these bytes once. They are then stored,
 * hashed, compared and served unchanged. Start at {@link dev.quorumgate.metrics.model.GroupingKey}, then
 * {@link dev.quorumgate.metrics.model.MetricFamily}.
 */
@NullMarked
package dev.quorumgate.metrics.model;

import org.jspecify.annotations.NullMarked;
