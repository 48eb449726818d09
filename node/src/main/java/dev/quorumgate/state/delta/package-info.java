/**
 * The mutable working copy of the state while one log entry is applied, and the limit and consistency checks for each
 * change. This package maintains the state hash and the indexes, and does not depend on any command executor. Start
 * with {@link dev.quorumgate.state.delta.GroupsDelta}.
 */
@NullMarked
package dev.quorumgate.state.delta;

import org.jspecify.annotations.NullMarked;
