/**
 * Backup files: the checked records of a store as of one log index. This package does not use RocksDB, and does not
 * interpret records. {@code docs/internals/backup.md} describes the format and its reasons. Start at
 * {@link dev.quorumgate.storage.backup.BackupWriter}.
 */
@NullMarked
package dev.quorumgate.storage.backup;

import org.jspecify.annotations.NullMarked;
