/** Cluster tests for the data directory: snapshots, backups, upgrades, and corrupt or full disks. */
@NullMarked
package dev.quorumgate.clustertests.storage;

import org.jspecify.annotations.NullMarked;
