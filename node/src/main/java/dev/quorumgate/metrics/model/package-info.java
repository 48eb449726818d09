/**
 * The values of the domain: grouping keys, labels, metric families.
 *
 * <p>The gateway interprets names, types and labels, but not sample values. So the metrics of a family are stored as
 * bytes of the public client model. The node that receives the push writes these bytes once. They are then stored,
 * hashed, compared and served unchanged. Start at {@link dev.quorumgate.metrics.model.GroupingKey}, then
 * {@link dev.quorumgate.metrics.model.MetricFamily}.
 */
@NullMarked
package dev.quorumgate.metrics.model;

import org.jspecify.annotations.NullMarked;
