/**
 * The immutable state after a log entry: the groups, their indexes, the trash and the history. Start at
 * {@link dev.quorumgate.state.view.StateView}. Only the state machine and the store may construct a view's components.
 */
@NullMarked
package dev.quorumgate.state.view;

import org.jspecify.annotations.NullMarked;
