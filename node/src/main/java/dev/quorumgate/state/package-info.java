/**
 * The replicated state machine. It takes an immutable state view and a batch of commands, and returns the next view and
 * one outcome per command.
 *
 * <p>It uses no clock, random numbers, files or configuration, so the same batch and view produce the same result on
 * every node. {@code docs/internals/state-machine.md} explains the design.
 */
@NullMarked
package dev.quorumgate.state;

import org.jspecify.annotations.NullMarked;
