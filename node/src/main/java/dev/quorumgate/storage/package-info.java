/**
 * Serialization and persistence: Raft log entries, the RocksDB store, backup files and the data directory. All of these
 * formats must remain compatible across versions.
 */
@NullMarked
package dev.quorumgate.storage;

import org.jspecify.annotations.NullMarked;
