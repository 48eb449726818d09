/** Cluster membership changes and leadership transfer. */
@NullMarked
package dev.quorumgate.cluster.raft.members;

import org.jspecify.annotations.NullMarked;
