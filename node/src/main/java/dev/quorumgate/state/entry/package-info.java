/**
 * What the commands of one log entry share: the context that holds its deltas, and the steps that several commands
 * need, such as storing a push. Start at {@link dev.quorumgate.state.entry.EntryContext}.
 */
@NullMarked
package dev.quorumgate.state.entry;

import org.jspecify.annotations.NullMarked;
