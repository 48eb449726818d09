/** The commands for snapshots, backups and recovery. */
@NullMarked
package dev.quorumgate.admin.cli.backup;

import org.jspecify.annotations.NullMarked;
