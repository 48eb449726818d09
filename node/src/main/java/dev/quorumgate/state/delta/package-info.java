/**
 * How the state changes: the mutable copy of each table during one log entry, which keeps its indexes, limits and hash
 * consistent, and knows no command. Start at {@link dev.quorumgate.state.delta.GroupsDelta}.
 */
@NullMarked
package dev.quorumgate.state.delta;

import org.jspecify.annotations.NullMarked;
