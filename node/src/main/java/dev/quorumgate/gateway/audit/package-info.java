/** The audit log, which records deletions, backups and cluster changes with the requesting user and client address. */
@NullMarked
package dev.quorumgate.gateway.audit;

import org.jspecify.annotations.NullMarked;
