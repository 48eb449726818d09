/**
 * The leader's decisions and periodic tasks: which writes the members can store, which groups expire, and when another
 * member should lead. Start at {@code LeaderControlLoop}.
 */
@NullMarked
package dev.quorumgate.cluster.leader;

import org.jspecify.annotations.NullMarked;
