/**
 * Offline operations on data directories: verifying and restoring backup files, and recovering from a loss of quorum.
 * {@code docs/internals/recovery.md} explains the design. Start at
 * {@link dev.quorumgate.cluster.recovery.BackupRestorer}.
 */
@NullMarked
package dev.quorumgate.cluster.recovery;

import org.jspecify.annotations.NullMarked;
