/**
 * Decides which requests are admitted: authentication, rate limiting, CSRF protection, CORS, and the check that this
 * node is a cluster member.
 */
@NullMarked
package dev.quorumgate.http.auth;

import org.jspecify.annotations.NullMarked;
