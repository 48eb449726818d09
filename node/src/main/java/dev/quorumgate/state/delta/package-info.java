/**
 * The next view while one log entry is applied, and the checks of a change. It keeps the hash and the indexes right, and knows no executor.
 * Start at {@link dev.quorumgate.state.delta.GroupsDelta}.
 */
@NullMarked
package dev.quorumgate.state.delta;

import org.jspecify.annotations.NullMarked;
