/**
 * Finds out whether this node can do its part, and lets it step aside if it cannot. Start at {@link
 * dev.quorumgate.cluster.health.HealthMonitor}.
 */
@NullMarked
package dev.quorumgate.cluster.health;

import org.jspecify.annotations.NullMarked;
