/**
 * Cluster membership and replication. Higher-level packages write and read through the {@code log} package, and do not
 * use Ratis.
 */
@NullMarked
package dev.quorumgate.cluster;

import org.jspecify.annotations.NullMarked;
