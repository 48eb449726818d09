/**
 * What all requests share: their {@link dev.quorumgate.gateway.request.Client}, the check of its rights, the way of
 * their commands to the log, and the {@link dev.quorumgate.gateway.request.RefusalReason} for a refusal.
 */
@NullMarked
package dev.quorumgate.gateway.request;

import org.jspecify.annotations.NullMarked;
