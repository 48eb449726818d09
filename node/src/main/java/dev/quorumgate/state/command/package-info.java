/**
 * The commands that log entries carry, and their outcomes. {@link dev.quorumgate.state.command.PushCommands} makes the
 * command for a push, on the node that receives it.
 */
@NullMarked
package dev.quorumgate.state.command;

import org.jspecify.annotations.NullMarked;
