/**
 * The replicated state machine. Its input is a batch of commands. Its output is the next view of all groups, and one
 * outcome for each command.
 *
 * <p>It uses no clock, random numbers, files or configuration. The same batch and view give the same result on every
 * node. {@code docs/internals/state-machine.md} has the decisions and their reasons.
 */
@NullMarked
package dev.quorumgate.state;

import org.jspecify.annotations.NullMarked;
