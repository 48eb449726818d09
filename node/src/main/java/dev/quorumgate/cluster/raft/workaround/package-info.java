/**
 * Classes that exist only because of a fault of Ratis. {@code docs/internals/ratis-workarounds.md} lists each fault,
 * and when its class can go.
 */
@NullMarked
package dev.quorumgate.cluster.raft.workaround;

import org.jspecify.annotations.NullMarked;
