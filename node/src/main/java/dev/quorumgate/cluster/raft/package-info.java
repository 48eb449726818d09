/**
 * Runs the state machine on Apache Ratis, and adds the guarantees that Ratis lacks: a correct read barrier,
 * exactly-once batches, and node shutdown when Raft stops.
 *
 * <p>Only this package and its subpackages use Ratis. {@code docs/internals/raft.md} explains the design. Start at
 * {@link dev.quorumgate.cluster.raft.RaftNode}.
 */
@NullMarked
package dev.quorumgate.cluster.raft;

import org.jspecify.annotations.NullMarked;
