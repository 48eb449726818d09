/**
 * Restores groups and series from the trash and from backups. Start with
 * {@link dev.quorumgate.state.restore.GroupMerge}, which defines how they merge with current data.
 */
@NullMarked
package dev.quorumgate.state.restore;

import org.jspecify.annotations.NullMarked;
