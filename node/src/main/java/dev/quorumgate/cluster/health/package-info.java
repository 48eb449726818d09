/**
 * Tracks whether this node is ready. Detects that it is impaired, and fences it so that it neither leads nor votes. The
 * manual calls this stepping aside. Start at {@link dev.quorumgate.cluster.health.HealthMonitor}.
 */
@NullMarked
package dev.quorumgate.cluster.health;

import org.jspecify.annotations.NullMarked;
