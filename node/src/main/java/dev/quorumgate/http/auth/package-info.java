/** Decides which requests are answered: passwords, the rate limit, the check for cross-site requests, and CORS. */
@NullMarked
package dev.quorumgate.http.auth;

import org.jspecify.annotations.NullMarked;
