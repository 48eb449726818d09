/**
 * The state and helpers that all command executors share while one log entry is applied. Start with
 * {@link dev.quorumgate.state.entry.EntryContext}.
 */
@NullMarked
package dev.quorumgate.state.entry;

import org.jspecify.annotations.NullMarked;
