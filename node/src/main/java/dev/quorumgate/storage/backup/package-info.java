/**
 * Backup files, which contain the checksummed records of a store as of one log index. This package neither uses RocksDB
 * nor interprets the records. {@code docs/internals/backup.md} describes the format and its rationale. Start at
 * {@link dev.quorumgate.storage.backup.BackupWriter}.
 */
@NullMarked
package dev.quorumgate.storage.backup;

import org.jspecify.annotations.NullMarked;
