/**
 * Applies a batch of commands to a state view, with bounded work. Only this package and the executors that it calls
 * change the state. Start at {@link dev.quorumgate.state.apply.CommandExecutor}.
 */
@NullMarked
package dev.quorumgate.state.apply;

import org.jspecify.annotations.NullMarked;
