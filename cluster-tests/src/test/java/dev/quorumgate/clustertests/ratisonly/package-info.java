/**
 * A control gateway that relies on Ratis's built-in linearizable reads, to show that the stale-read tests can detect
 * stale reads. Start at {@link dev.quorumgate.clustertests.ratisonly.RatisOnlyNode}.
 */
@NullMarked
package dev.quorumgate.clustertests.ratisonly;

import org.jspecify.annotations.NullMarked;
