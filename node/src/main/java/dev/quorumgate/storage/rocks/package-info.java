/**
 * The durable form of the groups, in RocksDB. Each checkpoint holds the view at one log index.
 *
 * <p>A running node does not read from the store; restarts and snapshots need it. The open database is a disposable
 * copy of the newest checkpoint with the later changes of the log. It needs no write-ahead log, because the Raft log
 * has that role. {@code docs/internals/store.md} describes the keys and the reasons. Start at
 * {@link dev.quorumgate.storage.rocks.GroupStore}.
 */
@NullMarked
package dev.quorumgate.storage.rocks;

import org.jspecify.annotations.NullMarked;
