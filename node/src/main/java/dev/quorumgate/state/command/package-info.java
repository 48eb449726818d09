/**
 * The commands that log entries carry, and their outcomes. {@link dev.quorumgate.state.command.PushCommands} builds the
 * command for a push on the receiving node.
 */
@NullMarked
package dev.quorumgate.state.command;

import org.jspecify.annotations.NullMarked;
