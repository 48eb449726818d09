/** Logs deletions, backups and changes to the cluster, with the user and address of each. */
@NullMarked
package dev.quorumgate.gateway.audit;

import org.jspecify.annotations.NullMarked;
