/**
 * The HTTP layer: pushes, scrapes, the query API and the web UI. {@link dev.quorumgate.http.NodeApi} lists all routes.
 * {@code docs/internals/http.md} explains the design.
 */
@NullMarked
package dev.quorumgate.http;

import org.jspecify.annotations.NullMarked;
