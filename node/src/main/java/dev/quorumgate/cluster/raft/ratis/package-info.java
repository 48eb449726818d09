/**
 * Configures Ratis, and converts between Ratis and Quorumgate types. Start at
 * {@link dev.quorumgate.cluster.raft.ratis.RatisDivision}.
 */
@NullMarked
package dev.quorumgate.cluster.raft.ratis;

import org.jspecify.annotations.NullMarked;
