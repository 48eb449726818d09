/** The node's own metrics and its readiness state. Start at {@link dev.quorumgate.gateway.telemetry.NodeMetrics}. */
@NullMarked
package dev.quorumgate.gateway.telemetry;

import org.jspecify.annotations.NullMarked;
