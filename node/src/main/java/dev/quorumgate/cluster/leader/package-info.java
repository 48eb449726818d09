/**
 * The leader's decisions: which writes the members can store, and when another member should lead. Start at
 * {@code LeaderControlLoop}.
 */
@NullMarked
package dev.quorumgate.cluster.leader;

import org.jspecify.annotations.NullMarked;
