/**
 * Decides which requests are admitted: authentication, rate limiting, CSRF protection, CORS, and the check that this
 * node is a cluster member.
 *
 * <p>{@code AuthHandler} follows the Pushgateway's order: rate limit (429), headers, authentication (401). Only
 * malformed requests and requests during shutdown (503) are rejected earlier.
 *
 * <p>Health checks bypass authentication if their path matches exactly. They also bypass the rate limit, because a load
 * balancer would otherwise take the node out of service.
 */
@NullMarked
package dev.quorumgate.http.auth;

import org.jspecify.annotations.NullMarked;
