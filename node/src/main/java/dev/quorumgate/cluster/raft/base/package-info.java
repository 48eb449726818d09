/** The Raft settings, and the interfaces that connect the Raft layer to the rest of the node and to other members. */
@NullMarked
package dev.quorumgate.cluster.raft.base;

import org.jspecify.annotations.NullMarked;
