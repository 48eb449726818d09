/**
 * Backup files, which contain the checksummed records of a store as of one log index. This package neither uses RocksDB
 * nor interprets the records. Start at {@link dev.quorumgate.storage.backup.BackupWriter}.
 *
 * <h2>File format</h2>
 *
 * <pre>
 * QGBACKUP | length crc32c Frame{Header} | length crc32c Frame{Records}* | length crc32c Frame{End}
 * </pre>
 *
 * <p>The length and the CRC are four bytes each, big-endian. {@code backup.proto} defines the messages.
 *
 * <p><b>Records.</b> The frames contain the keys and values of the store ({@code StoreKeys}) in key order, not RocksDB
 * files. A backup can therefore be verified without native code, and is independent of the RocksDB version and options.
 * {@code StoreLoader} checks restored data as it does at startup.
 *
 * <p><b>Corruption.</b> The CRCs locate corrupt frames. The last frame contains the record count and the SHA-256 of all
 * preceding bytes, which reveal truncation and missing frames.
 *
 * <p><b>Versions.</b> {@code format_version} is 1, and higher versions are rejected. The records use the store's format
 * version.
 *
 * <h2>Creating a backup</h2>
 *
 * <ol>
 *   <li>The node performs a linearizable read, so that all acknowledged writes are applied. {@code --allow-stale} skips
 *       this step, and so works without a quorum.
 *   <li>The node takes a snapshot. If the disk is too full, {@code --allow-stale} uses the newest existing snapshot.
 *   <li>{@code PinnedSnapshots} copies the snapshot with hard links, so that it outlives later snapshots.
 *   <li>The node streams the copy with backpressure.
 * </ol>
 *
 * <p>The CLI writes {@code FILE.PID.part} first ({@code BackupFileCreator}). Any node, including a follower, can create
 * one backup at a time.
 *
 * <h2>Scheduled backups</h2>
 *
 * <p>{@code ScheduledBackups} decides when a backup is due. Each file is owned by one data directory
 * ({@code BackupDirectory}), so nodes can share a backup directory without locks, synchronized clocks or a common user.
 */
@NullMarked
package dev.quorumgate.storage.backup;

import org.jspecify.annotations.NullMarked;
