/**
 * Replication. This package runs the state machine on Apache Ratis, and adds the consistency rules that Ratis lacks: a
 * correct read barrier, exactly-once batches, and a node that stops when its Raft part has stopped.
 *
 * <p>Only this package and those below it use Ratis. {@code docs/internals/raft.md} explains the order of calls and the
 * reasons. Start at {@link dev.quorumgate.cluster.raft.RaftNode}.
 */
@NullMarked
package dev.quorumgate.cluster.raft;

import org.jspecify.annotations.NullMarked;
