/** Changes the members, and transfers leadership. */
@NullMarked
package dev.quorumgate.cluster.raft.members;

import org.jspecify.annotations.NullMarked;
