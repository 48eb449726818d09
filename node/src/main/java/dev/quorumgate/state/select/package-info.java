/** Selects groups by the labels of their keys. Start at {@link dev.quorumgate.state.select.GroupSelector}. */
@NullMarked
package dev.quorumgate.state.select;

import org.jspecify.annotations.NullMarked;
