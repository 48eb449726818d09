/**
 * Operations on data directories while no node uses them: checks of backup files, new directories from backup files, and
 * recovery after the loss of a majority. {@code docs/internals/recovery.md} has the reasons. Start at
 * {@link dev.quorumgate.cluster.recovery.BackupRestorer}.
 */
@NullMarked
package dev.quorumgate.cluster.recovery;

import org.jspecify.annotations.NullMarked;
