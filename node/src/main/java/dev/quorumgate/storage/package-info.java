/**
 * The state as bytes: in log entries, in RocksDB, in backup files and in the data directory. Each format here is a promise
 * to users.
 */
@NullMarked
package dev.quorumgate.storage;

import org.jspecify.annotations.NullMarked;
