/** The metrics of the node, and its readiness. Start at {@link dev.quorumgate.gateway.telemetry.NodeMetrics}. */
@NullMarked
package dev.quorumgate.gateway.telemetry;

import org.jspecify.annotations.NullMarked;
