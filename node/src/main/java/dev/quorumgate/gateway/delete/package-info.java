/**
 * Deletes and restores groups and series, for every protocol. Start at
 * {@link dev.quorumgate.gateway.delete.DeletionService}.
 */
@NullMarked
package dev.quorumgate.gateway.delete;

import org.jspecify.annotations.NullMarked;
