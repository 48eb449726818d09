/**
 * What each command means: the dispatcher, and the executors that decide a command's outcome and request its changes.
 * Start at {@link dev.quorumgate.state.apply.CommandExecutor}.
 */
@NullMarked
package dev.quorumgate.state.apply;

import org.jspecify.annotations.NullMarked;
