/**
 * Configures Ratis, and translates between its types and ours. Start at
 * {@link dev.quorumgate.cluster.raft.ratis.RatisDivision}.
 */
@NullMarked
package dev.quorumgate.cluster.raft.ratis;

import org.jspecify.annotations.NullMarked;
