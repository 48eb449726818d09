/**
 * Operations on data folders while no node uses them: checks of backup files, new folders from backup files, and
 * recovery after the loss of a majority. {@code docs/internals/recovery.md} has the reasons. Start at
 * {@link dev.quorumgate.cluster.recovery.BackupRestorer}.
 */
@NullMarked
package dev.quorumgate.cluster.recovery;

import org.jspecify.annotations.NullMarked;
