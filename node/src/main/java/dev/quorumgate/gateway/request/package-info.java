/**
 * Types shared by all requests: the {@link dev.quorumgate.gateway.request.Client}, authentication challenges,
 * permission checks, command submission to the Raft log, and the {@link dev.quorumgate.gateway.request.RefusalReason}
 * for a rejection.
 */
@NullMarked
package dev.quorumgate.gateway.request;

import org.jspecify.annotations.NullMarked;
