/**
 * The RocksDB store, which persists the replicated state. Each checkpoint contains the state view at one log index.
 *
 * <p>A running node does not read from the store, which exists for restarts and snapshots. The open database is a
 * disposable copy of the newest checkpoint, plus later changes from the log. The Raft log serves as its write-ahead
 * log. {@code docs/internals/store.md} gives the rationale. Start at
 * {@link dev.quorumgate.storage.rocks.GroupStore}.
 */
@NullMarked
package dev.quorumgate.storage.rocks;

import org.jspecify.annotations.NullMarked;
