/** The commands that report the health of a cluster, and that list and clear its alarms. */
@NullMarked
package dev.quorumgate.admin.cli.status;

import org.jspecify.annotations.NullMarked;
