/**
 * Applies committed log entries and publishes the resulting state views. Start at
 * {@link dev.quorumgate.cluster.raft.apply.GroupStateMachine}.
 */
@NullMarked
package dev.quorumgate.cluster.raft.apply;

import org.jspecify.annotations.NullMarked;
