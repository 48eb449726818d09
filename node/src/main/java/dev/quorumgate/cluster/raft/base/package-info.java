/** The settings of Raft, and the interfaces through which it reaches the rest of the node and the other members. */
@NullMarked
package dev.quorumgate.cluster.raft.base;

import org.jspecify.annotations.NullMarked;
