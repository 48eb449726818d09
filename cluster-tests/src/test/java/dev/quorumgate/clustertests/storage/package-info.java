/** The data directory: snapshots, backups, upgrades, and disks that are damaged or full. */
@NullMarked
package dev.quorumgate.clustertests.storage;

import org.jspecify.annotations.NullMarked;
